// Implements conversions.hpp.
#include "agent/go_template/conversions.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {

using schema::JsonValue;

std::string text_in(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    if (value.is_null() || value.array() != nullptr || value.object() != nullptr)
        refuse(std::string{"a string is needed, not "} + value.kind());
    return shown(value);
}

const std::string& string_in(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    if (value.text() == nullptr)
        refuse(std::string{"a string is needed, not "} + value.kind() +
               ": use print to convert the value");
    return *value.text();
}

std::int64_t integer_in(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    if (value.integer() != nullptr) return *value.integer();
    if (value.real() != nullptr && std::abs(*value.real()) < 9e18 &&
        *value.real() == static_cast<double>(static_cast<std::int64_t>(*value.real())))
        return static_cast<std::int64_t>(*value.real());
    refuse(std::string{"a whole number is needed, not "} + value.kind() +
           (value.text() != nullptr ? ": use parseInt to convert a string" : ""));
}

const JsonValue::Array& list_in(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    static const JsonValue::Array none;
    if (value.is_null()) return none;
    if (value.array() == nullptr) refuse(std::string{"a list is needed, not "} + value.kind());
    return *value.array();
}

const JsonValue::Object& object_in(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    static const JsonValue::Object none;
    if (value.is_null()) return none;
    if (value.object() == nullptr) refuse(std::string{"a map is needed, not "} + value.kind());
    return *value.object();
}

std::u32string points_in(const std::string& text) {
    spend_memory(text.size() * sizeof(char32_t));
    std::u32string points;
    for (std::string_view rest = text; !rest.empty();) {
        points += take_character(rest);
        if (points.back() >= 0x80) spend_steps();  // non-ASCII case mapping needs a table lookup
    }
    return points;
}

JsonValue sorted(JsonValue value) {
    if (auto* const list = value.array()) {
        for (auto& one : *list) one = sorted(std::move(one));
    } else if (auto* const members = value.object()) {
        if (!std::ranges::is_sorted(*members, {}, &JsonValue::Member::first)) {
            spend_steps(members->size() * 4);
            std::ranges::stable_sort(*members, {}, &JsonValue::Member::first);
        }
        for (auto& [key, one] : *members) one = sorted(std::move(one));
    }
    return value;
}

std::optional<std::int64_t> parse_whole(std::string_view text, int base) {
    std::string digits = text.starts_with('-') ? "-" : "";
    if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
    const bool is_grouped = base == 0 && !text.starts_with('_') && !text.ends_with('_');
    if (base == 0 && text.size() > 1 && text[0] == '0') {
        const int letter = text[1] | 0x20;
        base = letter == 'x' ? 16 : letter == 'b' ? 2 : 8;
        if (base != 8 || letter == 'o') text.remove_prefix(2);
    }
    if (text.starts_with('-')) return std::nullopt;
    digits += text;
    if (is_grouped) std::erase(digits, '_');
    std::int64_t value = 0;
    const char* const end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, value, base == 0 ? 10 : base);
    if (read.ptr != end || read.ec != std::errc{}) return std::nullopt;
    return value;
}

std::optional<double> parse_real(std::string_view text) {
    const auto has = [&](const char* bytes) { return text.find_first_of(bytes) != text.npos; };
    // Reject the forms that strtod() accepts and Go does not.
    if (text.empty() || has(" \t\n\v\f\r(") || (has("xX") && !has("pP"))) return std::nullopt;
    std::string plain{text};
    if (!text.starts_with('_') && !text.ends_with('_')) std::erase(plain, '_');
    char* end = nullptr;
    const double value = std::strtod(plain.c_str(), &end);
    if (end != plain.c_str() + plain.size() || (std::isinf(value) && !has("iI")))
        return std::nullopt;
    return value;
}

std::int64_t integer_of(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    if (value.integer() != nullptr) return *value.integer();
    if (value.text() == nullptr) {
        const double number = real_of(value);
        return std::abs(number) < 9e18 ? static_cast<std::int64_t>(number) : 0;
    }
    std::string_view text = *value.text();
    const std::size_t last = text.find_last_not_of('0');
    if (last != text.npos && last + 1 < text.size() && text[last] == '.')
        text = text.substr(0, last);  // "1.00" becomes "1"
    return parse_whole(text, 0).value_or(0);
}

double real_of(const JsonValue& given) {
    const JsonValue& value = content_of(given);
    if (value.boolean() != nullptr) return *value.boolean() ? 1 : 0;
    return (value.text() != nullptr ? parse_real(*value.text()) : number_of(value)).value_or(0);
}

}  // namespace drover::agent::go_template
