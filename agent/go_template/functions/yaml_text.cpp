// Parses and writes YAML 1.1 in the same way as Go's common YAML library. The job file function
// yamldecode() has its own parser, with different rules for numbers and dates.
#include <re2/re2.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Resolves an unquoted scalar to null, a boolean or a number. Returns nullopt if it is a string.
std::optional<JsonValue> plain_meaning(const std::string& text) {
    const auto is_among = [&](std::initializer_list<std::string_view> words) {
        return std::ranges::find(words, text) != words.end();
    };
    spend_steps(2);
    if (is_among({"", "~", "null", "Null", "NULL"})) return JsonValue{};
    if (is_among({"y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE"}))
        return true;
    if (is_among({"n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE"}))
        return false;
    if (text.find_first_of("0123456789+-.") != 0) return std::nullopt;
    if (is_among({".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"})) return HUGE_VAL;
    if (is_among({"-.inf", "-.Inf", "-.INF"})) return -HUGE_VAL;
    if (is_among({".nan", ".NaN", ".NAN"})) return std::nan("");
    std::string digits = text;
    std::erase(digits, '_');
    if (const auto whole = parse_whole(digits, 0)) return *whole;
    static const RE2 large{"([1-9][0-9]*)"};
    static const RE2 real{R"([-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?)"};
    if (std::uint64_t number = 0; RE2::FullMatch(digits, large, &number)) return number;
    if (const auto number = RE2::FullMatch(digits, real) ? parse_real(digits) : std::nullopt)
        return *number;
    return std::nullopt;
}

JsonValue value_of_scalar(const YAML::Node& node) {
    const std::string &tag = node.Tag(), &text = node.Scalar();
    if (tag == "tag:yaml.org,2002:binary") {
        const auto bytes = base64_decoded(text);
        if (!bytes) refuse("a value with !!binary " + bytes.error());
        return *bytes;
    }
    const bool is_typed = tag.starts_with("tag:yaml.org,2002:") && !tag.ends_with(":str");
    return tag == "?" || is_typed ? plain_meaning(text).value_or(text) : text;
}

// Converts a YAML node. `made` counts every use of an anchor against the size limit, and the depth
// limit stops an anchor that refers to itself.
JsonValue value_of_node(const YAML::Node& node, Size& made, int depth) {
    if (depth > 128) refuse_at_limit("a value is nested more than 128 levels deep");
    spend_steps(4);
    check_size(made += {1, node.IsScalar() ? node.Scalar().size() : 0});
    if (node.IsScalar()) return value_of_scalar(node);
    if (node.IsSequence()) {
        JsonValue::Array list;
        for (const auto& one : node) list.push_back(value_of_node(one, made, depth + 1));
        return list;
    }
    if (!node.IsMap()) return {};
    JsonValue map{JsonValue::Object{}};
    for (const auto& one : node) {
        const JsonValue key = value_of_node(one.first, made, depth + 1);
        JsonValue value = value_of_node(one.second, made, depth + 1);
        if (key.array() != nullptr || key.object() != nullptr) refuse("a key must be a scalar");
        if (key != JsonValue{"<<"} || one.first.Tag() != "?") {
            member_slot(map, shown(key)) = std::move(value);
            continue;
        }
        // The merge key takes a map or a list of maps. Earlier maps take precedence.
        const auto merged = value.array() != nullptr ? *value.array() : JsonValue::Array(1, value);
        for (auto other = merged.rbegin(); other != merged.rend(); ++other) {
            for (const auto& [name, member] : object_in(*other)) member_slot(map, name) = member;
        }
    }
    return map;
}

// Orders keys naturally: numbers in keys compare by value and sort before letters, as in a2, a10,
// ab.
bool is_key_before(const JsonValue::Member* left, const JsonValue::Member* right) {
    const std::string_view a = left->first, b = right->first;
    auto at = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
    spend_reading({4, at});
    if (at == a.size() || at == b.size()) return a.size() < b.size();
    const auto x = static_cast<unsigned char>(a[at]), y = static_cast<unsigned char>(b[at]);
    const bool x_is_letter = x >= 0x80 || is_letter(x), y_is_letter = y >= 0x80 || is_letter(y);
    if (x_is_letter || y_is_letter) return x_is_letter == y_is_letter ? x < y : y_is_letter;
    while (at > 0 && is_digit(static_cast<unsigned char>(a[at - 1]))) --at;
    const auto rank = [at](std::string_view key, unsigned char byte) {
        const std::string_view all = key.substr(at, key.find_first_not_of("0123456789", at) - at);
        const std::string_view digits =
            all.substr(std::min(all.find_first_not_of('0'), all.size()));
        spend_reading({0, all.size()});
        return std::tuple{digits.size(), digits, all.size(), byte};
    };
    return rank(a, x) < rank(b, y);
}

bool needs_escape(char32_t c) {
    return (c < ' ' && c != '\n') || (c >= 0x7F && c < 0xA0) || c == 0x2028 || c == 0x2029 ||
           c == 0xFEFF || c > 0xFFFD;
}

bool can_be_plain(const std::string& text) {
    const bool is_alone = text.size() == 1 || text[1] == ' ';
    return text.find_first_of("#,[]{}&*!|>'\"%@` ") != 0 &&
           !(text.find_first_of("-?:") == 0 && is_alone) && !text.starts_with("---") &&
           !text.starts_with("...") && !text.ends_with(' ') && !text.ends_with(':') &&
           !text.contains(": ") && !text.contains(" #");
}

// Returns true if other YAML parsers would read the unquoted text as a date or time.
bool looks_like_time(const std::string& text) {
    static const RE2 shape{R"([-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?|[0-9]{4}-[0-9]{1,2}-)"
                           R"([0-9]{1,2}([Tt ][0-9]{1,2}:[0-9]{1,2}:[0-9.]+(Z|[-+][0-9:]+)?)?)"};
    return RE2::FullMatch(text, shape);
}

std::string yaml_escaped(const std::u32string& points) {
    constexpr std::u32string_view meant{U"\0\a\b\t\n\v\f\r\x1b\"\\\x85\u2028\u2029", 14};
    constexpr std::string_view letters = "0abtnvfre\"\\NLP";
    std::string out;
    for (const char32_t c : points) {
        if (const std::size_t known = meant.find(c); known != meant.npos) {
            out += {'\\', letters[known]};
        } else if (needs_escape(c)) {
            const std::string code{'\0', static_cast<char>(c >> 16U), static_cast<char>(c >> 8U),
                                   static_cast<char>(c)};
            out += c > 0xFFFF ? "\\U" : c > 0xFF ? "\\u" : "\\x";
            out += hex_text(code.substr(c > 0xFFFF ? 0 : c > 0xFF ? 2 : 3), true);
        } else {
            out += text_of_character(c);
        }
        check_text_size(out.size());
    }
    return out;
}

class YamlWriter {
public:
    [[nodiscard]] std::string take() { return std::move(out_); }

    // Writes a value from the current column. Further lines are indented by `margin` spaces.
    void write(const JsonValue& value, std::size_t margin) {
        spend_steps();
        if (const auto* const list = value.array(); list != nullptr && !list->empty()) {
            for (const JsonValue& one : *list) {
                if (&one != &list->front()) new_line(margin);
                put("- ");
                write(one, margin + 2);
            }
        } else if (value.object() != nullptr && !value.object()->empty()) {
            write_map(*value.object(), margin);
        } else if (value.text() != nullptr) {
            write_string(*value.text(), std::max<std::size_t>(margin, 2), false);
        } else if (const auto* const real = value.real();
                   real != nullptr && !std::isfinite(*real)) {
            put(std::isnan(*real) ? ".nan" : *real > 0 ? ".inf" : "-.inf");
        } else {
            put(value.real() != nullptr ? shown(value) : schema::print_json(value));
        }
    }

private:
    void put(std::string_view text) {
        check_text_size(out_.size() + text.size());
        out_ += text;
        for (const char c : text) column_ += (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
    }

    void new_line(std::size_t margin) {
        put('\n' + std::string(margin, ' '));
        column_ = margin;
    }

    // An object with unsorted keys represents a struct, so its members keep their order.
    void write_map(const JsonValue::Object& members, std::size_t margin) {
        std::vector<const JsonValue::Member*> ordered;
        for (const auto& one : members) ordered.push_back(&one);
        if (std::ranges::is_sorted(members, {}, &JsonValue::Member::first))
            std::ranges::stable_sort(ordered, is_key_before);
        for (const auto* const one : ordered) {
            if (one != ordered.front()) new_line(margin);
            write_string(one->first, margin, true);
            put(":");
            const JsonValue& value = one->second;
            const std::size_t inner = value.array() != nullptr ? margin : margin + 2;
            if ((value.array() != nullptr || value.object() != nullptr) && is_true(value))
                new_line(inner);
            else
                put(" ");
            write(value, inner);
        }
    }

    void write_string(const std::string& text, std::size_t margin, bool is_key) {
        spend_steps(text.size() / 4);
        if (!is_utf8(text)) return put("!!binary " + base64_encoded(text));
        const std::u32string points = points_in(text);
        const bool has_lines = text.contains('\n');
        const bool needs_double = std::ranges::any_of(points, needs_escape) ||
                                  (has_lines ? is_key || text.ends_with(' ') || text.contains(" \n")
                                             : plain_meaning(text) || looks_like_time(text));
        if (has_lines && !needs_double) return write_block(text, margin);
        const std::string quote = needs_double ? "\"" : can_be_plain(text) ? "" : "'";
        const std::string inner = needs_double    ? yaml_escaped(points)
                                  : quote.empty() ? text
                                                  : replaced_text(text, "'", "''");
        put(quote);
        if (is_key)
            put(inner);
        else
            put_folded(inner, margin, needs_double);
        put(quote);
    }

    // Writes the text, and breaks a line at the first space after column 80.
    void put_folded(std::string_view text, std::size_t margin, bool has_escapes) {
        constexpr std::size_t width = 80;
        for (std::size_t i = 0; i < text.size(); ++i) {
            const bool breaks = text[i] == ' ' && column_ > width && i > 0 && i + 1 < text.size() &&
                                text[i - 1] != ' ' && (has_escapes || text[i + 1] != ' ');
            if (!breaks) {
                put(text.substr(i, 1));
                continue;
            }
            new_line(margin);
            if (text[i + 1] == ' ') put("\\");
        }
    }

    void write_block(std::string_view text, std::size_t margin) {
        put(text[0] == ' ' || text[0] == '\n' ? "|2" : "|");
        put(!text.ends_with('\n') ? "-" : text == "\n" || text.ends_with("\n\n") ? "+" : "");
        while (!text.empty()) {
            const std::string_view line = text.substr(0, text.find('\n'));
            new_line(line.empty() ? 0 : margin);
            put(line);
            text.remove_prefix(std::min(line.size() + 1, text.size()));
        }
    }

    std::string out_;
    std::size_t column_ = 0;
};

}  // namespace

JsonValue parse_yaml(const std::string& text) {
    // Charge for each YAML syntax character, because the parser may allocate two tokens and a node
    // for each.
    const auto marks = static_cast<std::size_t>(std::ranges::count_if(
        text, [](char c) { return std::string_view{"[]{},:-?&*!'\""}.contains(c); }));
    spend_steps(20 + text.size() / 2 + marks * 60);
    try {
        Size made;
        return value_of_node(YAML::Load(text), made, 0);
    } catch (const YAML::Exception& error) {
        refuse("line " + std::to_string(error.mark.line + 1) + ", column " +
               std::to_string(error.mark.column + 1) + ": " + error.msg);
    }
}

std::string yaml_text(const JsonValue& value) {
    YamlWriter writer;
    writer.write(value, 0);
    return writer.take();
}

}  // namespace drover::agent::go_template
