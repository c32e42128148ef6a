// See values.hpp.
#include "agent/go_template/values.hpp"

#include <charconv>
#include <cmath>
#include <cstring>

#include "agent/go_template/budget.hpp"
#include "engine/base/duration.hpp"

namespace drover::agent::go_template {

using schema::JsonValue;

std::optional<double> number_of(const JsonValue& value) {
    if (const auto* integer = value.integer()) return static_cast<double>(*integer);
    if (const auto* large = value.large()) return static_cast<double>(*large);
    if (const auto* real = value.real()) return *real;
    return std::nullopt;
}

bool is_true(const JsonValue& value) {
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

// Behind the last member of this name, if the keys are in order. Written out, since the standard's
// search may not be given keys that are not.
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

void append_shown(std::string& out, const JsonValue& value, const Style& style,
                  std::string_view name) {
    if (const auto* list = value.array()) {
        out += '[';
        const std::size_t begin = out.size();
        for (const auto& one : *list) {
            if (out.size() > begin) out += ' ';
            append_shown(out, one, style, {});
        }
        out += ']';
    } else if (const auto* members = value.object()) {
        out += "map[";
        const std::size_t begin = out.size();
        for (const auto& [key, member] : *members) {
            if (out.size() > begin) out += ' ';
            out.append(key).push_back(':');
            append_shown(out, member, style, key);
        }
        out += ']';
    } else if (value.text() != nullptr) {
        out += *value.text();
    } else {
        spend_steps();
        out += shown(value, style, name);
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

JsonValue& member_slot(JsonValue& map, std::string_view name, bool* is_new) {
    JsonValue::Object& members = *map.object();
    const std::size_t behind = place_behind(members, name);
    const bool is_there = behind > 0 && members[behind - 1].first == name;
    if (is_new != nullptr) *is_new = !is_there;
    if (is_there) return members[behind - 1].second;
    spend_reading({(members.size() - behind) / 2, 0});
    const auto at = members.begin() + static_cast<std::ptrdiff_t>(behind);
    return members.emplace(at, std::string{name}, JsonValue{})->second;
}

std::size_t find_text(std::string_view text, std::string_view part, std::size_t from) {
    if (part.empty()) return from;
    const void* const found =
        ::memmem(text.data() + from, text.size() - from, part.data(), part.size());
    if (found == nullptr) return std::string_view::npos;
    return static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

bool equal(const JsonValue& a, const JsonValue& b) {
    if (a.integer() != nullptr && b.integer() != nullptr) return *a.integer() == *b.integer();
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

std::string quoted_text(std::string_view text) {
    constexpr std::string_view letters = "abfnrtv\\\"";
    constexpr std::string_view meant = "\a\b\f\n\r\t\v\\\"";
    constexpr std::string_view hex = "0123456789abcdef";
    std::string out = "\"";
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (const auto known = meant.find(c); known != std::string_view::npos) {
            out += '\\';
            out += letters[known];
        } else if (byte < 0x20 || byte == 0x7F) {
            out += "\\x";
            out += hex[byte >> 4U];
            out += hex[byte & 15U];
        } else {
            out += c;
        }
        check_text_size(out.size());
    }
    return out + '"';
}

std::string shown(const JsonValue& value, const Style& style, std::string_view name) {
    if (value.integer() != nullptr && style.is_duration != nullptr && style.is_duration(name))
        return duration_text(Duration{*value.integer()});
    if (value.is_null()) return "<nil>";
    if (value.text() != nullptr) return *value.text();
    if (value.real() != nullptr) return number_text(*value.real());
    std::string out;
    if (const auto* list = value.array()) {
        for (const auto& one : *list) out += (out.empty() ? "" : " ") + shown(one, style);
        return "[" + out + "]";
    }
    if (const auto* members = value.object()) {
        for (const auto& [key, member] : *members) {
            out += (out.empty() ? "" : " ") + key + ":" + shown(member, style, key);
        }
        return "map[" + out + "]";
    }
    return schema::print_json(value);
}

}  // namespace drover::agent::go_template
