// The functions that every template may call, as Go's text/template has them.
#include <algorithm>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

std::int64_t length(const JsonValue& value) {
    if (value.text() != nullptr) return static_cast<std::int64_t>(value.text()->size());
    if (value.array() != nullptr) return static_cast<std::int64_t>(value.array()->size());
    if (value.object() != nullptr) return static_cast<std::int64_t>(value.object()->size());
    if (value.is_null()) return 0;
    refuse(std::string{value.kind()} + " has no length");
}

const JsonValue& index(const Arguments& arguments) {
    static const JsonValue nothing;
    const JsonValue* value = &arguments[0];
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        const JsonValue& key = content_of(arguments[i]);
        const JsonValue* const instead = field_of(*value, missing_field);
        value = &content_of(*value);
        if (value->object() != nullptr && key.text() != nullptr) {
            value = member_named(*value, *key.text());
            if (value == nullptr) return instead != nullptr ? *instead : nothing;
        } else if (value->array() != nullptr && key.integer() != nullptr) {
            const auto& list = *value->array();
            if (*key.integer() < 0 || *key.integer() >= static_cast<std::int64_t>(list.size())) {
                refuse(std::to_string(*key.integer()) + " is out of range: there are " +
                       std::to_string(list.size()));
            }
            value = &list[static_cast<std::size_t>(*key.integer())];
        } else {
            refuse(std::string{key.kind()} + " is no key of " + value->kind());
        }
    }
    return *value;
}

// Part of a string or list, from one index up to another.
JsonValue slice(const Arguments& arguments) {
    const JsonValue& whole = content_of(arguments[0]);
    if (whole.text() == nullptr && whole.array() == nullptr)
        refuse(std::string{whole.kind()} + " has no parts");
    const std::int64_t size = length(whole);
    std::array<std::int64_t, 2> bounds{0, size};
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        if (arguments[i].integer() == nullptr) refuse("an index must be a whole number");
        bounds.at(i - 1) = *arguments[i].integer();
    }
    if (bounds[0] < 0 || bounds[1] > size || bounds[0] > bounds[1])
        refuse(std::to_string(bounds[0]) + " to " + std::to_string(bounds[1]) +
               " is out of range: there are " + std::to_string(size));
    if (whole.text() != nullptr)
        return whole.text()->substr(static_cast<std::size_t>(bounds[0]),
                                    static_cast<std::size_t>(bounds[1] - bounds[0]));
    return JsonValue::Array(whole.array()->begin() + bounds[0], whole.array()->begin() + bounds[1]);
}

// Blanks stand between two of which neither is a text; println puts them everywhere.
std::string printed(const Arguments& arguments, bool line, const Style& style) {
    std::string out;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const bool texts =
            i > 0 && (arguments[i].text() != nullptr || arguments[i - 1].text() != nullptr);
        if (i > 0 && (line || !texts)) out += ' ';
        out += shown(arguments[i], style);
    }
    return line ? out + '\n' : out;
}

std::string replaced(const JsonValue& value,
                     std::initializer_list<std::pair<char, std::string_view>> table) {
    std::string out;
    const std::string text = shown(value);
    spend_steps(text.size() / 8);
    for (const char c : text) {
        const auto* const found = std::find_if(table.begin(), table.end(),
                                               [&](const auto& one) { return one.first == c; });
        if (found == table.end())
            out += c;
        else
            out += found->second;
        check_text_size(out.size());
    }
    return out;
}

JsonValue urlquery(const Arguments& arguments) {
    constexpr std::string_view hex = "0123456789ABCDEF";
    constexpr std::string_view plain = "-_.~";
    std::string out;
    for (const char c : printed(arguments, false, {})) {
        const bool letter =
            (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        if (letter || plain.find(c) != std::string_view::npos) {
            out += c;
        } else if (c == ' ') {
            out += '+';
        } else {
            out += '%';
            out += hex[static_cast<unsigned char>(c) >> 4U];
            out += hex[static_cast<unsigned char>(c) & 15U];
        }
        check_text_size(out.size());
    }
    return out;
}

Functions comparisons() {
    return {
        {"eq",
         {2, Function::any,
          [](const Arguments& all) {
              return JsonValue{std::any_of(all.begin() + 1, all.end(),
                                           [&](const auto& one) { return equal(all[0], one); })};
          }}},
        {"ne", {2, 2, [](const Arguments& all) { return JsonValue{!equal(all[0], all[1])}; }}},
        {"lt", {2, 2, [](const Arguments& all) { return JsonValue{less(all[0], all[1])}; }}},
        {"le", {2, 2, [](const Arguments& all) { return JsonValue{!less(all[1], all[0])}; }}},
        {"gt", {2, 2, [](const Arguments& all) { return JsonValue{less(all[1], all[0])}; }}},
        {"ge", {2, 2, [](const Arguments& all) { return JsonValue{!less(all[0], all[1])}; }}},
    };
}

}  // namespace

Functions language_functions(const Style& style) {
    Functions all = comparisons();
    // Whoever runs them evaluates no more arguments than they need.
    all["and"] = all["or"] = {1, Function::any, [](const Arguments& one) { return one.back(); }};
    all["not"] = {1, 1, [](const Arguments& one) { return JsonValue{!is_true(one[0])}; }};
    all["len"] = {1, 1, [](const Arguments& one) { return JsonValue{length(one[0])}; }};
    all["index"] = {.least = 1, .is_shallow = true, .pick = index};
    all["slice"] = {1, 3, slice};
    all["urlquery"] = {0, Function::any, urlquery};
    all["html"] = {
        1, 1, [](const Arguments& one) {
            return JsonValue{replaced(
                one[0],
                {{'"', "&#34;"}, {'\'', "&#39;"}, {'&', "&amp;"}, {'<', "&lt;"}, {'>', "&gt;"}})};
        }};
    all["print"] = {0, Function::any,
                    [=](const Arguments& some) { return JsonValue{printed(some, false, style)}; }};
    all["println"] = {0, Function::any,
                      [=](const Arguments& some) { return JsonValue{printed(some, true, style)}; }};
    all["printf"] = {1, Function::any,
                     [=](const Arguments& some) { return JsonValue{printf_text(some, style)}; }};
    for (const char* const name : {"not", "len", "slice"}) all.at(name).is_shallow = true;
    for (const char* const name : {"index", "slice"}) all.at(name).takes = Function::Takes::fields;
    for (const char* const name : {"print", "println", "printf", "html", "urlquery"})
        all.at(name).takes = Function::Takes::printed;
    return all;
}

}  // namespace drover::agent::go_template
