// Values as YAML and TOML, in the shape that Go's usual libraries give them, and YAML read back.
#include <algorithm>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/reading.hpp"
#include "agent/go_template/values.hpp"
#include "agent/reading/yaml_reader.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// The parser may hold two tokens of about 100 bytes for each character that has a meaning.
tl::expected<hcl::Value, std::string> read_yaml_in_budget(const std::string& text) {
    const auto marks = static_cast<std::size_t>(std::ranges::count_if(text, [](char c) {
        return std::string_view{"[]{},:-?&*!'\""}.find(c) != std::string_view::npos;
    }));
    spend_steps(20 + text.size() / 2 + marks * 10);
    return read_yaml(text);
}

std::size_t escaped_size(std::string_view text) {
    const auto is_control = [](char c) {
        return static_cast<unsigned char>(c) < 0x20 && c != '\n';
    };
    return text.size() + 5 * static_cast<std::size_t>(std::ranges::count_if(text, is_control));
}

std::size_t written_size(const JsonValue& value, std::size_t margin, std::size_t depth) {
    std::size_t bytes = margin * depth;
    if (const auto* const text = value.text()) {
        bytes += escaped_size(*text);
    } else if (const auto* const list = value.array()) {
        for (const auto& one : *list) bytes += written_size(one, margin, depth + 1);
    } else if (const auto* const members = value.object()) {
        for (const auto& [key, one] : *members)
            bytes += escaped_size(key) + written_size(one, margin, depth + 1);
    }
    return bytes;
}

// `made` grows with each use of an anchor.
JsonValue to_json_value(const hcl::Value& value, Size& made) {
    check_size(made += {1, value.is_string() ? value.as_string().size() : 0});
    switch (value.kind()) {
        case hcl::Value::Kind::null:
            return {};
        case hcl::Value::Kind::boolean:
            return value.as_boolean();
        case hcl::Value::Kind::number:
            if (const auto whole = value.as_number().as_int64()) return *whole;
            return value.as_number().as_double();
        case hcl::Value::Kind::string:
            return value.as_string();
        case hcl::Value::Kind::list: {
            JsonValue::Array list;
            for (const auto& one : value.as_list()) list.push_back(to_json_value(one, made));
            return list;
        }
        case hcl::Value::Kind::object:
            break;
    }
    JsonValue::Object members;
    for (const auto& [key, one] : value.as_object()) {
        made.bytes += key.size();
        members.emplace_back(key, to_json_value(one, made));
    }
    return members;
}

bool is_empty(const JsonValue& value) {
    return value.array() != nullptr ? value.array()->empty()
                                    : value.object() != nullptr && value.object()->empty();
}
bool is_nested(const JsonValue& value) {
    return (value.array() != nullptr || value.object() != nullptr) && !is_empty(value);
}

// Without quotes it would read as something else than this string.
bool needs_quotes(const std::string& text) {
    constexpr std::string_view first = "-?:,[]{}#&*!|>'\"%@` =";
    const bool risky = text.empty() || first.find(text[0]) != std::string_view::npos ||
                       text.ends_with(' ') || text.ends_with(':') ||
                       text.find(": ") != std::string::npos || text.find(" #") != std::string::npos;
    if (risky) return true;
    const auto read = read_yaml_in_budget(text);
    return !read || !read->is_string() || read->as_string() != text;
}

std::string yaml_scalar(const JsonValue& value) {
    if (value.text() == nullptr)
        return is_empty(value)   ? schema::print_json(value)
               : value.is_null() ? "null"
                                 : shown(value);
    const std::string& text = *value.text();
    const bool control =
        std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
    if (control) return quoted_text(text);
    if (!needs_quotes(text)) return text;
    // What looks like another kind of value stands in double quotes, all else in single ones.
    const auto read = read_yaml_in_budget(text);
    if (text.empty() || (read && !read->is_string() && !read->is_list() && !read->is_object()))
        return quoted_text(text);
    std::string out = "'";
    for (const char c : text) out += c == '\'' ? std::string{"''"} : std::string{c};
    return out + "'";
}

void append_yaml(std::string& out, const JsonValue& value, std::size_t indentation);

void append_block(std::string& out, const std::string& text, std::size_t indentation) {
    out += text.ends_with("\n\n") ? "|+\n" : text.ends_with('\n') ? "|\n" : "|-\n";
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t end = std::min(text.find('\n', at), text.size());
        if (end > at) out += std::string(indentation, ' ') + text.substr(at, end - at);
        out += '\n';
        check_text_size(out.size());
        at = end + 1;
    }
}

// Behind "key:" or "-".
void append_member(std::string& out, const JsonValue& value, std::size_t indentation,
                   bool in_list) {
    const std::string* const text = value.text();
    // What ends with a line would lose it where the whole text is trimmed.
    const bool lines = text != nullptr && text->find('\n') != std::string::npos &&
                       !text->ends_with('\n') &&
                       text->find_first_of("\r\t\v\f\b") == std::string::npos &&
                       (*text)[0] != ' ' && (*text)[0] != '\n';
    if (lines) {
        out += ' ';
        append_block(out, *text, indentation + 2);
    } else if (!is_nested(value)) {
        out += ' ' + yaml_scalar(value) + '\n';
    } else if (in_list) {  // goes on in the line of its dash
        const std::size_t begin = out.size();
        append_yaml(out, value, indentation + 2);
        spend_reading({0, (out.size() - begin) / 4});
        out.erase(begin, indentation + 1);
    } else {
        out += '\n';
        append_yaml(out, value, value.array() != nullptr ? indentation : indentation + 2);
    }
}

void append_yaml(std::string& out, const JsonValue& value, std::size_t indentation) {
    const std::string margin(indentation, ' ');
    if (const auto* const list = value.array(); list != nullptr && !list->empty()) {
        for (const auto& one : *list) {
            out += margin + "-";
            append_member(out, one, indentation, true);
        }
    } else if (const auto* const members = value.object();
               members != nullptr && !members->empty()) {
        for (const auto& [key, one] : *members) {
            out += margin + yaml_scalar(JsonValue{key}) + ":";
            append_member(out, one, indentation, false);
        }
    } else {
        out += margin + yaml_scalar(value) + '\n';
    }
}

std::string toml_key(const std::string& key) {
    const bool bare = !key.empty() && std::ranges::all_of(key, [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
    });
    return bare ? key : quoted_text(key);
}

std::string toml_value(const JsonValue& value) {
    if (value.text() != nullptr) {
        const std::string json = schema::print_json(value);  // the same escapes
        return json;
    }
    if (value.real() != nullptr) {
        const std::string text = number_text(*value.real());
        return text.find_first_of(".eIN") == std::string::npos ? text + ".0" : text;
    }
    if (value.array() == nullptr && value.object() == nullptr) return shown(value);
    std::string out;
    spend_reading(size_of(value));  // each level copies the text of those within
    if (value.array() != nullptr) {
        for (const auto& one : *value.array()) out += (out.empty() ? "" : ", ") + toml_value(one);
        return "[" + out + "]";
    }
    for (const auto& [key, one] : *value.object())
        out += (out.empty() ? "" : ", ") + toml_key(key) + " = " + toml_value(one);
    return "{" + out + "}";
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
        out += margin + toml_key(key) + " = " + toml_value(one) + "\n";
    }
    const std::size_t inner = path.empty() ? 0 : indentation;
    const auto table = [&](const std::string& name, const char* open, const char* close,
                           const JsonValue& one) {
        if (!out.empty()) out += '\n';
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

}  // namespace

void check_written_size(const JsonValue& value, std::size_t margin) {
    check_text_size(written_size(value, margin, 0));
}

JsonValue parse_yaml(const std::string& text) {
    const auto read = read_yaml_in_budget(text);
    if (!read) refuse(read.error());
    Size made;
    return to_json_value(*read, made);
}

std::string yaml_text(const JsonValue& value) {
    check_written_size(value, 2);
    std::string out;
    append_yaml(out, value, 0);
    return out;
}

std::string toml_text(const JsonValue& value) {
    if (value.object() == nullptr) refuse(std::string{"TOML holds a map, not "} + value.kind());
    check_written_size(value, 2);
    std::string out;
    append_toml(out, *value.object(), "", 0);
    return out;
}

}  // namespace drover::agent::go_template
