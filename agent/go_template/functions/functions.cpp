// The built-in functions of Go's text/template, which every template can call.
#include <algorithm>
#include <array>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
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

// Converts a key to a list index. Accepts whole floats, because parseJSON returns only floats.
std::size_t index_in(const JsonValue& key, std::int64_t size) {
    const std::int64_t at = integer_in(key);
    if (at < 0 || at >= size)
        refuse(std::to_string(at) + " is out of range: there are " + std::to_string(size));
    return static_cast<std::size_t>(at);
}

const JsonValue& byte_value(char byte) {
    static const JsonValue::Array all = [] {
        JsonValue::Array numbers;
        for (int i = 0; i < 256; ++i) numbers.emplace_back(i);
        return numbers;
    }();
    return all[static_cast<unsigned char>(byte)];
}

const JsonValue& element_at(const JsonValue& whole, const JsonValue& key) {
    static const JsonValue nothing;
    const JsonValue& value = content_of(whole);
    const bool is_number = number_of(key).has_value();
    if (value.array() != nullptr && is_number)
        return (*value.array())[index_in(key, length(value))];
    if (value.text() != nullptr && is_number)
        return byte_value((*value.text())[index_in(key, length(value))]);
    const bool is_key =
        key.text() != nullptr || (is_number && field_of(whole, number_keys_field) != nullptr);
    if (value.object() == nullptr || !is_key)
        refuse(std::string{key.kind()} + " cannot be used to index " + value.kind());
    const JsonValue* found =
        is_number ? member_named(value, shown(key)) : member_named(value, *key.text());
    if (found == nullptr) found = field_of(whole, missing_field);
    return found != nullptr ? *found : nothing;
}

const JsonValue& index(const Arguments& arguments) {
    const JsonValue* value = &arguments[0];
    for (std::size_t i = 1; i < arguments.size(); ++i)
        value = &element_at(*value, content_of(arguments[i]));
    return *value;
}

// Returns the part of a string or list between two indexes.
JsonValue slice(const Arguments& arguments) {
    const JsonValue& whole = content_of(arguments[0]);
    if (whole.text() == nullptr && whole.array() == nullptr)
        refuse(std::string{whole.kind()} + " cannot be sliced");
    const std::int64_t size = length(whole);
    if (whole.text() != nullptr && arguments.size() > 3) refuse("a string takes two indexes");
    std::array<std::int64_t, 3> bounds{0, size, size};  // the third bound is Go's capacity
    for (std::size_t i = 1; i < arguments.size(); ++i) bounds.at(i - 1) = integer_in(arguments[i]);
    if (bounds[0] < 0 || bounds[2] > size || !std::ranges::is_sorted(bounds))
        refuse(std::to_string(bounds[0]) + " to " + std::to_string(bounds[1]) +
               " is out of range: there are " + std::to_string(size));
    if (whole.text() != nullptr)
        return whole.text()->substr(static_cast<std::size_t>(bounds[0]),
                                    static_cast<std::size_t>(bounds[1] - bounds[0]));
    return JsonValue::Array(whole.array()->begin() + bounds[0], whole.array()->begin() + bounds[1]);
}

// Implements print and println. print adds a space between two operands only if neither is a
// string. println always adds a space.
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

// Joins the arguments into the text that html, js and urlquery escape.
std::string text_to_escape(const Arguments& arguments) {
    static const JsonValue nothing{"<no value>"};
    Arguments::Pointers values;
    for (const JsonValue& one : arguments) values.push_back(one.is_null() ? &nothing : &one);
    std::string text = printed(Arguments{std::move(values)}, false, {});
    spend_steps(text.size() / 8);
    return text;
}

JsonValue html(const Arguments& arguments) {
    constexpr std::string_view special{"\"'&<>\0", 6};
    constexpr std::array meant{"&#34;", "&#39;", "&amp;", "&lt;", "&gt;", "\xef\xbf\xbd"};
    std::string out;
    for (const char c : text_to_escape(arguments)) {
        if (const std::size_t found = special.find(c); found != std::string_view::npos)
            out += meant.at(found);
        else
            out += c;
        check_text_size(out.size());
    }
    return out;
}

JsonValue js(const Arguments& arguments) {
    std::string out;
    for (const char32_t c : points_in(text_to_escape(arguments))) {
        if (c == '\\' || c == '\'' || c == '"') out += '\\';
        if (c == '<' || c == '>' || c == '&' || c == '=' || (c != 0x7F && !is_printable(c))) {
            const std::string code{static_cast<char>(c >> 16U), static_cast<char>(c >> 8U),
                                   static_cast<char>(c)};
            out += "\\u" + hex_text(code, true).substr(c > 0xFFFFF ? 0 : c > 0xFFFF ? 1 : 2);
        } else {
            out += text_of_character(c);
        }
        check_text_size(out.size());
    }
    return out;
}

JsonValue urlquery(const Arguments& arguments) {
    std::string out = percent_encoded(text_to_escape(arguments), "-_.~ ");
    std::ranges::replace(out, ' ', '+');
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

void define(Functions& all, std::initializer_list<Definition> rows) {
    for (const Definition& one : rows)
        all[one.name] = {one.least, one.most, one.run, {}, one.takes, one.is_shallow};
}

Functions language_functions(const Style& style) {
    Functions all = comparisons();
    // These entries are placeholders: the evaluator implements `and` and `or` with
    // short-circuiting.
    all["and"] = all["or"] = {1, Function::any, [](const Arguments& one) { return one.back(); }};
    all["not"] = {1, 1, [](const Arguments& one) { return JsonValue{!is_true(one[0])}; }};
    all["len"] = {1, 1, [](const Arguments& one) { return JsonValue{length(one[0])}; }};
    all["index"] = picking(1, Function::any, index);
    all["slice"] = {1, 4, slice};
    all["urlquery"] = {0, Function::any, urlquery};
    all["html"] = {0, Function::any, html};
    all["js"] = {0, Function::any, js};
    all["call"] = {
        1, Function::any, [](const Arguments& one) -> JsonValue {
            refuse(std::string{one[0].kind()} + " is not a function: call functions by name");
        }};
    all["print"] = {0, Function::any,
                    [=](const Arguments& some) { return JsonValue{printed(some, false, style)}; }};
    all["println"] = {0, Function::any,
                      [=](const Arguments& some) { return JsonValue{printed(some, true, style)}; }};
    all["printf"] = {1, Function::any,
                     [=](const Arguments& some) { return JsonValue{printf_text(some, style)}; }};
    for (const char* const name : {"not", "len", "slice"}) all.at(name).is_shallow = true;
    for (const char* const name :
         {"not", "slice", "print", "println", "printf", "html", "js", "urlquery"})
        all.at(name).takes = Function::Takes::fields;
    return all;
}

}  // namespace drover::agent::go_template
