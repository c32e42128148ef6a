// Template functions that convert to and from JSON, YAML and TOML, and that search lists.
#include <algorithm>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

template <bool pretty, bool escaped>
JsonValue to_json(const Arguments& all) {
    return json_text(all[0], pretty, escaped);
}

// Counts the values in JSON text without parsing it. The size limit is checked first, because a
// parsed value takes twenty times the memory of the text "0,".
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

// Applies Go's JSON rules: every number becomes a float64, and the last duplicate key wins.
void read_as_go(JsonValue& value) {
    if (const auto number = number_of(value)) {
        value = *number;
    } else if (auto* const list = value.array()) {
        for (JsonValue& one : *list) read_as_go(one);
    } else if (auto* const members = value.object()) {
        const auto same_key = [](const auto& a, const auto& b) { return a.first == b.first; };
        members->erase(members->begin(),
                       std::unique(members->rbegin(), members->rend(), same_key).base());
        for (auto& [key, one] : *members) read_as_go(one);
    }
}

Result<JsonValue> read_json(const std::string& text) {
    check_size({values_in_json(text), 0});
    spend_steps(text.size() / 16);
    auto read = schema::parse_json(text);
    if (!read) return read;
    JsonValue value = sorted(std::move(*read));
    read_as_go(value);
    return value;
}

JsonValue must_read_json(const std::string& text) {
    auto read = read_json(text);
    if (!read) refuse(read.error().message);
    return std::move(*read);
}

// As in consul-template, empty input parses as an empty map.
template <JsonValue (*Parse)(const std::string&)>
JsonValue parsed_data(Given all) {
    const std::string text = text_in(all[0]);
    return text.empty() ? JsonValue{JsonValue::Object{}} : Parse(text);
}

// Tests for a substring or a list element. As in Go, an integer never equals a float, such as the
// numbers from parseJSON.
bool holds(const JsonValue& in, const JsonValue& value) {
    if (in.text() != nullptr && value.text() != nullptr)
        return find_text(*in.text(), *value.text()) != std::string::npos;
    return in.array() != nullptr && std::ranges::find(*in.array(), value) != in.array()->end();
}

JsonValue dumps(Given all) {
    std::string out;
    for (const JsonValue& one : all) {
        out += spew_text(one);
        check_text_size(out.size());
    }
    return out;
}

// Returns how many elements of the first list are also in the second.
std::size_t common(const Arguments& all) {
    const auto& wanted = list_in(all[0]);
    spend_reading(size_of(all[1]), wanted.size());
    return static_cast<std::size_t>(
        std::ranges::count_if(wanted, [&](const auto& one) { return holds(all[1], one); }));
}

// Converts {"a/b": 1} to {"a": {"b": 1}}.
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
    define(
        all,
        {
            {"toYAML", 1, 1, [](Given a) -> JsonValue { return without_spaces(yaml_text(a[0])); }},
            {"toTOML", 1, 1, [](Given a) -> JsonValue { return without_spaces(toml_text(a[0])); }},
            {"parseJSON", 1, 1, parsed_data<must_read_json>},
            {"parseYAML", 1, 1, parsed_data<parse_yaml>},
            {"sprig_fromJson", 1, 1,
             [](Given a) { return read_json(text_in(a[0])).value_or(JsonValue{}); }},
            {"sprig_mustFromJson", 1, 1, [](Given a) { return must_read_json(string_in(a[0])); }},
            {"spew_sdump", 0, any_count, dumps},
        });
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
    all["explodeMap"] = {1, 1, explode_map};
}

}  // namespace drover::agent::go_template
