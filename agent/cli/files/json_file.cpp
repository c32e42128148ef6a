// Implements json_file.hpp.
#include "agent/cli/files/json_file.hpp"

#include <optional>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::cli {
namespace {

char first_character_of(std::string_view text) {
    const std::string_view rest = trimmed_left(text);
    return rest.empty() ? '\0' : rest.front();
}

std::optional<std::string> repeated_json_key(const schema::JsonValue& json) {
    if (const auto* const items = json.array()) {
        for (const schema::JsonValue& item : *items) {
            if (auto key = repeated_json_key(item)) return key;
        }
    } else if (const auto* const members = json.object()) {
        std::set<std::string_view> seen;
        for (const auto& [name, value] : *members) {
            if (!seen.insert(name).second) return name;
            if (auto key = repeated_json_key(value)) return key;
        }
    }
    return std::nullopt;
}

}  // namespace

std::string likely_json_mistake(std::string_view text) {
    if (trimmed(text).empty()) return "; the file is empty";
    bool is_in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') is_in_string = !is_in_string;
        if (is_in_string) {
            if (c == '\\') ++at;
            continue;
        }
        if (c == '/' || c == '#') return "; JSON has no comments";
        if (c == '`') return "; remove the lines of ``` around the JSON";
        if (c == '\'') return "; strings are written in double quotes";
        if (c == '=') return "; this looks like HCL";
        if (static_cast<unsigned char>(c) >= 0x80)
            return "; outside strings JSON has only ASCII: look for curly quotes or special blanks";
        const char next = c == ',' ? first_character_of(text.substr(at + 1)) : '\0';
        if (next == '}' || next == ']') return "; remove the comma after the last element";
    }
    return {};
}

bool is_json_file(std::string_view text) {
    while (true) {
        const char first = first_character_of(text);
        if (first != '/' && first != '#' && first != '`') return first == '{';
        const std::size_t end = text.find('\n', text.find(first));
        if (end == std::string_view::npos || text.substr(text.find(first), 2) == "/*") return false;
        text.remove_prefix(end);
    }
}

Result<schema::JsonValue> parse_json_file(const std::string& name, std::string_view text) {
    auto json = schema::parse_json(text, {.rejects_invalid_text = true});
    if (!json) {
        return fail(Errc::invalid_argument,
                    name + ": " + json.error().message + likely_json_mistake(text));
    }
    if (const auto key = repeated_json_key(*json)) {
        return fail(Errc::invalid_argument,
                    name + ": the key " + drover::quoted(*key) + " appears twice; write it once");
    }
    return json;
}

}  // namespace drover::agent::cli
