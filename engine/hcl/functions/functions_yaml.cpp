// yamlencode() and yamldecode(). The host supplies the YAML parser.
#include <algorithm>
#include <array>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/hcl/characters.hpp"
#include "engine/hcl/function.hpp"

namespace drover::hcl {
namespace {

// Multi-line text is written as a block scalar if it would be read back unchanged.
bool fits_a_block(const std::string& text) {
    if (!text.contains('\n') || text.contains(" \n") || text.ends_with(' ')) {
        return false;
    }
    const std::u32string all = code_points_of(text);
    return std::all_of(all.begin(), all.end(), [](char32_t c) {
        return c == '\n' || (c >= ' ' && c != 0x7F && c < 0x2000) || (c > 0x2029 && c < 0xD800);
    });
}

void append_block(std::string& out, const std::string& text, std::size_t indentation) {
    out += '|';
    if (text.starts_with(' ') || text.starts_with('\n')) out += '2';
    if (!text.ends_with('\n')) out += '-';
    if (text.ends_with("\n\n") || text == "\n") out += '+';
    out += '\n';
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t end = std::min(text.find('\n', at), text.size());
        if (end > at) out += std::string(indentation, ' ') + text.substr(at, end - at);
        out += '\n';
        at = end + 1;
    }
}

bool is_empty(const Value& value) {
    return value.is_list() ? value.as_list().empty()
                           : value.is_object() && value.as_object().empty();
}

bool is_nested(const Value& value) {
    return (value.is_list() || value.is_object()) && !is_empty(value);
}

std::string yaml_text(std::string_view text) {
    std::string out = "\"";
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (c == '"' || c == '\\') {
            out += '\\';
            out += c;
        } else if (c == '\n' || c == '\t' || c == '\r') {
            out += c == '\n' ? "\\n" : c == '\t' ? "\\t" : "\\r";
        } else if (byte < 0x20 || byte == 0x7F) {
            out += "\\x" + ascii_upper(hex_digits(byte, 2));
        } else {
            out += c;
        }
    }
    return out + '"';
}

// Strings and keys are always quoted, so they cannot be mistaken for numbers.
void append_yaml(std::string& out, const Value& value, std::size_t indentation, bool in_list) {
    const std::string margin(indentation, ' ');
    if (value.is_string() && fits_a_block(value.as_string())) {
        return append_block(out, value.as_string(), std::max<std::size_t>(indentation, 2));
    }
    if (!is_nested(value)) {
        out += (value.is_string() ? yaml_text(value.as_string()) : to_json(value)) + "\n";
        return;
    }
    bool first = in_list;  // the first entry continues the line of the parent's dash
    if (value.is_list()) {
        for (const Value& item : value.as_list()) {
            out += (std::exchange(first, false) ? std::string{} : margin) + "- ";
            append_yaml(out, item, indentation + 2, true);
        }
        return;
    }
    for (const auto& [name, member] : value.as_object()) {
        out += (std::exchange(first, false) ? std::string{} : margin) + yaml_text(name) +
               (is_nested(member) ? ":\n" : ": ");
        append_yaml(out, member, member.is_list() ? indentation : indentation + 2, false);
    }
}

Value yamlencode(Arguments& arguments) {
    const Value& value = arguments[0];
    // The cost grows with the depth, because each line is indented.
    if (!arguments.spend(value.weight() * value.depth())) return {};
    std::string text;
    append_yaml(text, value, 0, false);
    // Mark the end of the document, because a plain scalar could continue on the next line.
    if (value.is_null() || value.is_boolean() || value.is_number()) text += "...\n";
    return Value::string(std::move(text));
}

Value yamldecode(Arguments& arguments) {
    const YamlReader read = arguments.inputs().read_yaml;
    if (read == nullptr) return arguments.fail("is not available here: the host reads no YAML");
    constexpr std::size_t cost_of_a_byte = 12;  // the YAML library is slow
    if (!arguments.spend(arguments[0].weight() * cost_of_a_byte)) return {};
    tl::expected<Value, std::string> value = read(arguments.text(0));
    if (!value) return arguments.fail(0, "is no YAML: " + value.error());
    return std::move(*value);
}

constexpr std::array yaml_table{
    Function{"yamldecode", 1, 1, yamldecode},
    Function{"yamlencode", 1, 1, yamlencode, true},
};

}  // namespace

std::span<const Function> yaml_functions() { return yaml_table; }

}  // namespace drover::hcl
