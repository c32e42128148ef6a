#include "engine/templates/env_file.hpp"

#include <algorithm>
#include <cctype>

#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::templates {
namespace {

constexpr std::string_view blanks = " \t\r";
constexpr const char* env_not_utf8 = "is not UTF-8; save the file as UTF-8";

// Dots and dashes are allowed, because some programs read such variable names.
bool is_name(std::string_view text) {
    return !text.empty() &&
           (std::isalpha(static_cast<unsigned char>(text[0])) != 0 || text[0] == '_') &&
           text.find_first_of(blanks) == std::string_view::npos && !text.contains("\u00a0");
}

tl::unexpected<Error> wrong(std::size_t line, const std::string& what) {
    return fail(Errc::invalid_argument, "line " + std::to_string(line) + " " + what);
}

// Returns the position of the quote that closes the one at `start`, or text.size() if it is
// unclosed.
std::size_t end_of_string(std::string_view text, std::size_t start) {
    for (std::size_t at = start + 1; at < text.size(); ++at) {
        if (text[at] == text[start]) return at;
        if (text[at] == '\\' && text[start] == '"') ++at;
    }
    return text.size();
}

// A line ends at a line feed, or at a carriage return outside quotes.
std::size_t end_of_env_line(std::string_view text) {
    char quote = '\0';
    bool is_comment = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '\n' || (c == '\r' && quote == '\0')) return at;
        if (quote == '\0') {
            is_comment = is_comment || c == '#';
            if (!is_comment && (c == '"' || c == '\'')) quote = c;
        } else if (c == quote) {
            quote = '\0';
        } else if (c == '\\' && quote == '"' && !text.substr(at + 1).starts_with('\n')) {
            ++at;
        }
    }
    return text.size();
}

// A value may mix quoted strings and unquoted text. Double-quoted strings use JSON escapes.
Result<std::string> value_in(std::string_view text, std::size_t line) {
    std::string value;
    std::size_t size = 0;  // length without trailing whitespace
    for (std::size_t at = 0; at < text.size() && text[at] != '#'; ++at) {
        if (text[at] != '"' && text[at] != '\'') {
            value += text[at];
            if (!blanks.contains(text[at])) size = value.size();
            continue;
        }
        const std::size_t end = end_of_string(text, at);
        if (end >= text.size()) return wrong(line, "has no closing quote");
        if (text[at] == '\'') {
            value += text.substr(at + 1, end - at - 1);
        } else {
            const std::string_view string = text.substr(at, end - at + 1);
            if (!is_utf8(string)) return wrong(line, env_not_utf8);
            const auto read = schema::parse_json(string);
            if (!read)
                return wrong(
                    line, "has a string that JSON does not know: write \\\\ for \\, \\t for a tab");
            value += *read->text();
        }
        size = value.size();
        at = end;
    }
    if (!is_utf8(value)) return wrong(line, env_not_utf8);
    if (value.contains('\0'))
        return wrong(line, "has a zero byte, which no environment can hold; remove it");
    return value.substr(0, size);
}

}  // namespace

Result<std::map<std::string, std::string>> parse_env(std::string_view bytes) {
    const auto decoded = hcl::utf8_text(std::string{bytes});
    if (!decoded) return fail(Errc::invalid_argument, "the file " + decoded.error());
    std::string_view text = *decoded;
    std::map<std::string, std::string> variables;
    for (std::size_t line = 1; !text.empty(); ++line) {
        const std::size_t end = end_of_env_line(text);
        // Concatenated files may have a byte-order mark at the start of any line.
        std::string_view one = trimmed(hcl::without_byte_order_mark(text.substr(0, end)));
        const std::size_t ending = text.substr(end).starts_with("\r\n") ? 2 : 1;
        text.remove_prefix(std::min(end + ending, text.size()));
        if (one.empty() || one[0] == '#') continue;
        if (one.starts_with("export ") || one.starts_with("export\t")) one = trimmed(one.substr(7));
        const std::size_t equals = one.find('=');
        const std::string_view name = trimmed(one.substr(0, equals));
        if (!is_utf8(name)) return wrong(line, env_not_utf8);
        if (equals == std::string_view::npos || !is_name(name))
            return wrong(line, "is not of the form NAME=value; a name begins with a letter or _");
        auto value = value_in(trimmed(one.substr(equals + 1)), line);
        if (!value) return tl::unexpected{value.error()};
        variables[std::string{name}] = std::move(*value);
    }
    return variables;
}

}  // namespace drover::templates
