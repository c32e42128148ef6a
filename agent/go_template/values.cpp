// Implements values.hpp.
#include "agent/go_template/values.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/unicode.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/text.hpp"
#include "io/os/bytes.hpp"

namespace drover::agent::go_template {

using schema::JsonValue;

std::optional<double> number_of(const JsonValue& value) {
    if (const auto* integer = value.integer()) return static_cast<double>(*integer);
    if (const auto* large = value.large()) return static_cast<double>(*large);
    if (const auto* real = value.real()) return *real;
    return std::nullopt;
}

bool is_true(const JsonValue& given) {
    if (field_of(given, type_field) != nullptr) return true;
    const JsonValue& value = content_of(given);
    if (value.boolean() != nullptr) return *value.boolean();
    if (const auto number = number_of(value)) return *number != 0;
    if (value.text() != nullptr) return !value.text()->empty();
    if (value.array() != nullptr) return !value.array()->empty();
    return value.object() != nullptr && !value.object()->empty();
}

namespace {

[[noreturn]] void cannot_compare(const JsonValue& a, const JsonValue& b) {
    refuse(std::string{"only numbers and strings can be compared, not "} + a.kind() + " with " +
           b.kind());
}

// Works like std::upper_bound on the keys. It is written out because the keys may be unsorted,
// which would be undefined behaviour for the standard algorithm.
std::size_t place_behind(const JsonValue::Object& members, std::string_view name) {
    std::size_t low = 0;
    for (std::size_t high = members.size(); low < high;) {
        const std::size_t middle = low + (high - low) / 2;
        spend_reading({1, name.size()});
        if (name < members[middle].first)
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

void append_shown(std::string& out, const JsonValue& given, const Style& style,
                  std::string_view name) {
    const JsonValue* const printed = field_of(given, printed_field);
    const JsonValue& value = printed != nullptr ? *printed : content_of(given);
    if (const auto* list = value.array()) {
        out += '[';
        for (const auto& one : *list) {
            if (&one != &list->front()) out += ' ';
            append_shown(out, one, style, {});
        }
        out += ']';
    } else if (const auto* members = value.object()) {
        out += "map[";
        for (const auto& one : *members) {
            if (&one != &members->front()) out += ' ';
            out.append(one.first).push_back(':');
            append_shown(out, one.second, style, one.first);
        }
        out += ']';
    } else if (value.text() != nullptr) {
        out += *value.text();
    } else if (value.integer() != nullptr && style.is_duration != nullptr &&
               style.is_duration(name)) {
        out += duration_text(Duration{*value.integer()});
    } else if (value.real() != nullptr) {
        spend_steps();
        out += number_text(*value.real());
    } else {
        out += value.is_null() ? "<nil>" : schema::print_json(value);
    }
}

}  // namespace

const JsonValue* member_named(const JsonValue& value, std::string_view name) {
    constexpr std::size_t few = 16;
    const auto* const members = value.object();
    if (members == nullptr) return nullptr;
    if (members->size() > few) {
        const std::size_t behind = place_behind(*members, name);
        if (behind > 0 && (*members)[behind - 1].first == name)
            return &(*members)[behind - 1].second;
    }
    spend_reading({1, name.size()}, members->size() / 2 + 1);
    return value.find(name);
}

std::pair<std::size_t, bool> member_place(const JsonValue::Object& members, std::string_view name) {
    const std::size_t behind = place_behind(members, name);
    if (behind > 0 && members[behind - 1].first == name) return {behind - 1, true};
    // Search small objects linearly, because the members of a struct are not sorted.
    constexpr std::size_t few = 32;
    if (members.size() <= few) {
        spend_reading({1, name.size()}, members.size() / 2);
        const auto found = std::ranges::find(members, name, &JsonValue::Member::first);
        if (found != members.end())
            return {static_cast<std::size_t>(found - members.begin()), true};
    }
    return {behind, false};
}

JsonValue& member_slot(JsonValue& map, std::string_view name, bool* is_new) {
    JsonValue::Object& members = *map.object();
    const auto [place, is_there] = member_place(members, name);
    if (is_new != nullptr) *is_new = !is_there;
    if (is_there) return members[place].second;
    spend_reading({(members.size() - place) / 2, 0});
    const auto at = members.begin() + static_cast<std::ptrdiff_t>(place);
    return members.emplace(at, std::string{name}, JsonValue{})->second;
}

std::size_t find_text(std::string_view text, std::string_view part) {
    return part.empty() ? 0 : os::find_bytes(text, part);
}

bool equal(const JsonValue& a, const JsonValue& b) {
    if (a.integer() != nullptr && b.integer() != nullptr) return *a.integer() == *b.integer();
    if (a.large() != nullptr && b.large() != nullptr) return *a.large() == *b.large();
    const auto x = number_of(a), y = number_of(b);
    if (x && y) return *x == *y;
    const bool alike = (a.text() != nullptr) == (b.text() != nullptr) &&
                       (a.boolean() != nullptr) == (b.boolean() != nullptr);
    if (!alike && !a.is_null() && !b.is_null())
        refuse(std::string{a.kind()} + " is never equal to " + b.kind() +
               ": convert one of them, as printf \"%v\" does");
    return a == b;
}

bool less(const JsonValue& a, const JsonValue& b) {
    if (a.integer() != nullptr && b.integer() != nullptr) return *a.integer() < *b.integer();
    if (a.large() != nullptr && b.large() != nullptr) return *a.large() < *b.large();
    const auto x = number_of(a), y = number_of(b);
    if (x && y) return *x < *y;
    if (a.text() != nullptr && b.text() != nullptr) return *a.text() < *b.text();
    cannot_compare(a, b);
}

std::string number_text(double number) {
    if (std::isnan(number)) return "NaN";
    if (std::isinf(number)) return number > 0 ? "+Inf" : "-Inf";
    std::array<char, 64> room{};
    const auto scientific =
        std::to_chars(room.begin(), room.end(), number, std::chars_format::scientific);
    const std::string_view digits{room.data(), scientific.ptr};
    const int exponent = std::stoi(std::string{digits.substr(digits.find('e') + 1)});
    if (exponent < -4 || exponent >= 6) return std::string{digits};
    const auto plain = std::to_chars(room.begin(), room.end(), number, std::chars_format::fixed);
    return {room.data(), plain.ptr};
}

std::string quoted_text(std::string_view text, char quote, bool only_ascii) {
    constexpr std::string_view letters = "abfnrtv\\";
    constexpr std::string_view meant = "\a\b\f\n\r\t\v\\";
    spend_steps(text.size() / 8);
    std::string out{quote};
    while (!text.empty()) {
        const std::string_view before = text;
        const char32_t point = take_character(text);
        const std::string_view bytes = before.substr(0, before.size() - text.size());
        if (const auto known = meant.find(bytes[0]); known != meant.npos || bytes[0] == quote) {
            out += '\\';
            out += bytes[0] == quote ? quote : letters[known];
        } else if (bytes.size() == 1 && (point < ' ' || point >= 0x7F)) {
            out += "\\x" + hex_text(bytes);
        } else if (bytes.size() == 1 || (!only_ascii && is_printable(point))) {
            out += bytes;
        } else {
            const std::string code{'\0', static_cast<char>(point >> 16U),
                                   static_cast<char>(point >> 8U), static_cast<char>(point)};
            out += point > 0xFFFF ? "\\U" + hex_text(code) : "\\u" + hex_text(code.substr(2));
        }
        check_text_size(out.size());
    }
    return out + quote;
}

std::string type_name(const JsonValue& given) {
    constexpr std::size_t name_bytes_max = 64;  // a template can forge the type field
    const JsonValue* const type = field_of(given, type_field);
    if (type != nullptr && type->text() != nullptr)
        return std::string{cut_text(*type->text(), name_bytes_max)};
    const JsonValue& value = content_of(given);
    if (value.boolean() != nullptr) return "bool";
    if (value.integer() != nullptr) return "int";
    if (value.large() != nullptr) return "uint64";
    if (value.real() != nullptr) return "float64";
    if (value.text() != nullptr) return "string";
    if (value.object() != nullptr) return "map[string]interface {}";
    return given.is_null() ? "<nil>" : "[]interface {}";
}

std::string shown(const JsonValue& value, const Style& style, std::string_view name) {
    std::string out;
    append_shown(out, value, style, name);
    return out;
}

}  // namespace drover::agent::go_template
