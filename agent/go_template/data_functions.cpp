// Lists and maps, and the texts that hold them.
#include <algorithm>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/reading.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

std::string without_end(std::string text) {
    while (text.ends_with('\n')) text.pop_back();
    return text;
}

// Two blanks for each level, where print_json() writes four.
std::string json_text(const JsonValue& value, bool pretty, bool escaped) {
    check_written_size(value, pretty ? 4 : 0);
    const std::string json = schema::print_json(value, pretty);
    spend_steps(json.size() / 16);
    std::string out;
    bool margin = true, half = false;
    for (const char c : json) {
        margin = c == '\n' || (margin && c == ' ');
        half = margin && c == ' ' && !half;
        if (half) continue;
        if (escaped && (c == '<' || c == '>' || c == '&'))
            out += c == '<' ? "\\u003c" : c == '>' ? "\\u003e" : "\\u0026";
        else
            out += c;
        check_text_size(out.size());
    }
    return without_end(std::move(out));
}

template <bool pretty, bool escaped>
JsonValue to_json(const Arguments& all) {
    return json_text(all[0], pretty, escaped);
}

// Counted before the text is parsed, since a value takes twenty times the bytes of "0,".
std::size_t values_in_json(std::string_view text) {
    std::size_t values = 1;
    bool in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') in_string = !in_string;
        if (c == '\\') ++at;
        if (!in_string && (c == ',' || c == '[' || c == '{')) ++values;
    }
    return values;
}

JsonValue parse_json(const Arguments& all) {
    const std::string text = text_in(all[0]);
    if (text.empty()) return JsonValue::Object{};
    check_size({values_in_json(text), 0});
    spend_steps(text.size() / 16);
    auto read = schema::parse_json(text);
    if (!read) refuse(read.error().message);
    return sorted(std::move(*read));
}

bool holds(const JsonValue& in, const JsonValue& value) {
    if (in.text() != nullptr && value.text() != nullptr)
        return find_text(*in.text(), *value.text()) != std::string::npos;
    return std::ranges::any_of(list_in(in), [&](const JsonValue& one) {
        const auto a = number_of(one), b = number_of(value);
        return a && b ? *a == *b : one == value;
    });
}

// How many of the first list are in the second.
std::size_t common(const Arguments& all) {
    const auto& wanted = list_in(all[0]);
    spend_reading(size_of(all[1]), wanted.size());
    return static_cast<std::size_t>(
        std::ranges::count_if(wanted, [&](const auto& one) { return holds(all[1], one); }));
}

JsonValue join(const Arguments& all) {
    const std::string between = text_in(all[0]);
    std::string out;
    bool first = true;
    for (const auto& one : list_in(all[1])) {
        if (!std::exchange(first, false)) out += between;
        out += text_in(one);
        check_text_size(out.size());
    }
    return out;
}

// The keys of both are in order.
void merge(JsonValue& into, const JsonValue& from, bool overrides, int depth = 0) {
    if (depth > 100) refuse("the maps are nested too deeply");
    for (const auto& [key, value] : *from.object()) {
        JsonValue& there = member_slot(into, key);
        if (there.object() != nullptr && value.object() != nullptr)
            merge(there, value, overrides, depth + 1);
        else if (!is_true(there) || (overrides && is_true(value)))
            there = value;
    }
}

template <bool overrides>
JsonValue merged(const Arguments& all) {
    JsonValue into = sorted(object_in(all[0]));
    merge(into, sorted(object_in(all[1])), overrides);
    return into;
}

// {"a/b": 1} as {"a": {"b": 1}}.
JsonValue explode_map(const Arguments& all) {
    JsonValue out{JsonValue::Object{}};
    std::size_t folders = 0;
    for (const auto& [path, value] : object_in(all[0])) {
        JsonValue* at = &out;
        std::size_t begin = 0, depth = 0;
        for (std::size_t slash = path.find('/'); slash != std::string::npos;
             slash = path.find('/', begin)) {
            if (++depth > 100) refuse("\"" + path + "\" has too many parts");
            const std::string part = path.substr(begin, slash - begin);
            bool is_new = false;
            at = &member_slot(*at, part, &is_new);
            if (is_new) *at = JsonValue::Object{};
            if (is_new) check_size({++folders, 0});
            if (at->object() == nullptr) refuse("\"" + part + "\" is a value and a folder");
            begin = slash + 1;
        }
        if (begin < path.size()) member_slot(*at, path.substr(begin)) = sorted(value);
    }
    return out;
}

}  // namespace

void add_data_functions(Functions& all) {
    all["toJSON"] = {1, 1, to_json<false, true>};
    all["toJSONPretty"] = {1, 1, to_json<true, true>};
    all["toUnescapedJSON"] = {1, 1, to_json<false, false>};
    all["toUnescapedJSONPretty"] = {1, 1, to_json<true, false>};
    all["toYAML"] = {
        1, 1, [](const Arguments& one) { return JsonValue{without_end(yaml_text(one[0]))}; }};
    all["toTOML"] = {
        1, 1, [](const Arguments& one) { return JsonValue{without_end(toml_text(one[0]))}; }};
    all["parseJSON"] = {1, 1, parse_json};
    all["parseYAML"] = {1, 1, [](const Arguments& one) {
                            const std::string text = text_in(one[0]);
                            return text.empty() ? JsonValue{JsonValue::Object{}} : parse_yaml(text);
                        }};
    all["join"] = {2, 2, join};
    all["in"] = {2, 2, [](const Arguments& one) { return JsonValue{holds(one[0], one[1])}; }};
    all["contains"] = {2, 2, [](const Arguments& one) { return JsonValue{holds(one[1], one[0])}; }};
    all["containsAll"] = {2, 2, [](const Arguments& one) {
                              return JsonValue{common(one) == list_in(one[0]).size()};
                          }};
    all["containsNotAll"] = {2, 2, [](const Arguments& one) {
                                 return JsonValue{common(one) != list_in(one[0]).size()};
                             }};
    all["containsAny"] = {2, 2, [](const Arguments& one) { return JsonValue{common(one) > 0}; }};
    all["containsNone"] = {2, 2, [](const Arguments& one) { return JsonValue{common(one) == 0}; }};
    all["mergeMap"] = {2, 2, merged<false>};
    all["mergeMapWithOverride"] = {2, 2, merged<true>};
    all["explodeMap"] = {1, 1, explode_map};
}

}  // namespace drover::agent::go_template
