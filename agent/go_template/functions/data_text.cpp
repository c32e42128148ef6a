// Serializes values as JSON, TOML and spew dumps, in the same format as the common Go libraries.
#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"
#include "engine/schema/json/json_dialect.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Returns the shortest decimal text without an exponent that parses back to the same number.
std::string fixed_text(double number) {
    std::array<char, 32> room{};
    const char* const end =
        std::to_chars(room.begin(), room.end(), std::abs(number), std::chars_format::scientific)
            .ptr;
    std::string digits{room.cbegin(), end};
    const int point = std::stoi(digits.substr(digits.find('e') + 1)) + 1;
    digits.erase(digits.find('e'));
    std::erase(digits, '.');
    const auto size = static_cast<std::size_t>(std::abs(point));
    if (point <= 0)
        digits.insert(0, "0." + std::string(size, '0'));
    else if (size >= digits.size())
        digits.resize(size, '0');
    else
        digits.insert(size, ".");
    return std::signbit(number) ? '-' + digits : digits;
}

std::string json_number(double number) {
    if (!std::isfinite(number)) refuse("JSON cannot hold " + number_text(number));
    const double size = std::abs(number);
    if (size == 0 || (size >= 1e-6 && size < 1e21)) return fixed_text(number);
    return replaced_text(number_text(number), "e-0", "e-");
}

// `more` lists ASCII characters to escape although JSON does not require it.
void append_json_string(std::string& out, std::string_view text, std::string_view more) {
    constexpr std::string_view letters = "bfnrt\\\"", meant = "\b\f\n\r\t\\\"";
    spend_steps(text.size() / 8);
    out += '"';
    while (!text.empty()) {
        const std::string_view before = text;
        const char32_t c = take_character(text);
        const std::size_t size = before.size() - text.size();
        if (const std::size_t known = meant.find(before[0]); known != meant.npos) {
            out += {'\\', letters[known]};
        } else if (c == 0x2028 || c == 0x2029 ||
                   (size == 1 && (c < ' ' || c > 0x7F || more.find(before[0]) != more.npos))) {
            out += "\\u" + hex_text(std::string{static_cast<char>(c >> 8U), static_cast<char>(c)});
        } else {
            out += before.substr(0, size);
        }
        check_text_size(out.size());
    }
    out += '"';
}

std::string toml_string(std::string_view text) {
    std::string out;
    append_json_string(out, text, "\x7f");
    return out;
}

std::string toml_key(const std::string& key) {
    const bool bare = !key.empty() && std::ranges::all_of(key, [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
    });
    return bare ? key : toml_string(key);
}

void append_toml_value(std::string& out, const JsonValue& value) {
    spend_steps();
    if (value.is_null()) refuse("TOML cannot hold null, except in a map, where it is left out");
    if (const auto* const real = value.real(); real != nullptr && std::isfinite(*real)) {
        out += fixed_text(*real) + (*real == std::trunc(*real) ? ".0" : "");
    } else if (real != nullptr) {
        out += std::isnan(*real) ? "nan" : *real > 0 ? "inf" : "-inf";
    } else if (const auto* const list = value.array()) {
        out += '[';
        for (const auto& one : *list) {
            if (&one != &list->front()) out += ", ";
            append_toml_value(out, one);
        }
        out += ']';
    } else if (const auto* const members = value.object()) {
        const std::size_t begin = out.append("{").size();
        for (const auto& [key, one] : *members) {
            if (one.is_null()) continue;
            out += (out.size() > begin ? ", " : "") + toml_key(key) + " = ";
            append_toml_value(out, one);
        }
        out += '}';
    } else {
        out += value.text() != nullptr ? toml_string(*value.text()) : shown(value);
    }
    check_text_size(out.size());
}

bool is_list_of_tables(const JsonValue& value) {
    return value.array() != nullptr && !value.array()->empty() &&
           std::ranges::all_of(*value.array(),
                               [](const auto& one) { return one.object() != nullptr; });
}

void append_toml(std::string& out, const JsonValue::Object& members, const std::string& path,
                 std::size_t indentation) {
    const std::string margin(indentation, ' ');
    for (const auto& [key, one] : members) {
        if (one.is_null() || one.object() != nullptr || is_list_of_tables(one)) continue;
        out += margin + toml_key(key) + " = ";
        append_toml_value(out, one);
        out += '\n';
    }
    const std::size_t inner = path.empty() ? 0 : indentation;
    const auto table = [&](const std::string& name, const char* open, const char* close,
                           const JsonValue& one) {
        if (!out.empty() && (path.empty() || open[1] == '[')) out += '\n';
        out += std::string(inner, ' ') + open + name + close + "\n";
        check_text_size(out.size());
        append_toml(out, *one.object(), name, inner + 2);
    };
    for (const auto& [key, one] : members) {
        if (one.object() == nullptr && !is_list_of_tables(one)) continue;
        const std::string name = path + (path.empty() ? "" : ".") + toml_key(key);
        if (one.object() != nullptr) table(name, "[", "]", one);
        if (!is_list_of_tables(one)) continue;
        for (const auto& each : *one.array()) table(name, "[[", "]]", each);
    }
}

void append_dump(std::string& out, const JsonValue& value, std::size_t depth) {
    spend_steps(4);
    const auto* const list = value.array();
    const auto* const members = value.object();
    const std::size_t size = list != nullptr           ? list->size()
                             : members != nullptr      ? members->size()
                             : value.text() != nullptr ? value.text()->size()
                                                       : 0;
    out += value.is_null() ? "(interface {}) " : '(' + type_name(value) + ") ";
    const std::string count = std::to_string(size);
    if (size > 0) out += "(len=" + count + (list != nullptr ? " cap=" + count : "") + ") ";
    check_text_size(out.size());
    if (list == nullptr && members == nullptr) {
        out += value.text() != nullptr ? quoted_text(*value.text()) : shown(value);
        return;
    }
    out += '{';
    for (std::size_t i = 0; i < size; ++i) {
        out.append(i > 0 ? ",\n" : "\n").append(depth + 1, ' ');
        if (members != nullptr) {
            append_dump(out, (*members)[i].first, 0);
            out += ": ";
        }
        append_dump(out, list != nullptr ? (*list)[i] : (*members)[i].second, depth + 1);
    }
    out.append("\n").append(depth, ' ').append("}");
}

}  // namespace

std::string json_text(const JsonValue& value, bool is_pretty, bool is_escaped) {
    schema::JsonDialect dialect{is_pretty ? 2U : 0U};
    dialect.print_text = [](auto text, std::string& out) { append_json_string(out, text, ""); };
    if (is_escaped)
        dialect.print_text = [](auto text, std::string& out) {
            append_json_string(out, text, "<>&");
        };
    dialect.print_real = [](double number, std::string& out) { out += json_number(number); };
    dialect.on_value = [](std::size_t bytes) {
        spend_steps();
        check_text_size(bytes);
    };
    return schema::print_json_in(dialect, value);
}

std::string toml_text(const JsonValue& value) {
    std::string out;
    if (value.object() != nullptr)
        append_toml(out, *value.object(), "", 0);
    else
        append_toml_value(out, value);
    return out;
}

std::string spew_text(const JsonValue& value) {
    std::string out;
    append_dump(out, value, 0);
    return out + '\n';
}

}  // namespace drover::agent::go_template
