#include "engine/schema/objects/template_calls.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/job.pb.h"

namespace drover::schema {
namespace {

constexpr std::string_view template_spaces = " \t\r\n";

bool is_word_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '.' || c == '$' || static_cast<unsigned char>(c) >= 0x80;
}

bool starts_with_quote(std::string_view text) {
    return text.starts_with('"') || text.starts_with('`') || text.starts_with('\'');
}

// Returns the length of the string, comment, word or single character that begins the text.
std::size_t token_size(std::string_view text, std::string_view right) {
    std::size_t size = 1;
    if (starts_with_quote(text)) {
        for (; size < text.size() && text[size] != text[0]; ++size) {
            if (text[size] == '\\' && text[0] != '`') ++size;
        }
        return std::min(size + 1, text.size());
    }
    if (text.starts_with("/*")) return std::min(text.find("*/", 2), text.size() - 2) + 2;
    while (is_word_character(text[0]) && size < text.size() && is_word_character(text[size]) &&
           !text.substr(size).starts_with(right))
        ++size;
    return size;
}

// Stops as soon as `visit` returns true, and returns whether it has. A token comes with the rest of
// the text, and an empty token ends its action.
bool any_token(const Template& block, auto visit) {
    const std::string left = block.left_delim().empty() ? "{{" : block.left_delim();
    const std::string right = block.right_delim().empty() ? "}}" : block.right_delim();
    std::string_view rest = block.embedded_tmpl();
    for (std::size_t open = rest.find(left); open != rest.npos; open = rest.find(left)) {
        rest.remove_prefix(open + left.size());
        while (!rest.empty() && !rest.starts_with(right)) {
            const std::string_view token = rest.substr(0, token_size(rest, right));
            rest.remove_prefix(token.size());
            if (visit(token, rest)) return true;
        }
        rest.remove_prefix(std::min(right.size(), rest.size()));
        if (visit(std::string_view{}, rest)) return true;
    }
    return false;
}

std::string_view leading_literal(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(template_spaces), text.size()));
    if (!starts_with_quote(text)) return {};
    const std::size_t size = token_size(text, {});
    return size < 2 ? std::string_view{} : text.substr(1, size - 2);
}

}  // namespace

std::vector<ActionTokens> actions_of(const Template& block) {
    std::vector<ActionTokens> actions;
    ActionTokens tokens;
    any_token(block, [&](std::string_view token, std::string_view /*rest*/) {
        if (token.empty() && !tokens.empty()) actions.push_back(std::exchange(tokens, {}));
        if (token.find_first_not_of(template_spaces) != token.npos && token != "-" &&
            !token.starts_with("/*"))
            tokens.push_back(token);
        return false;
    });
    return actions;
}

bool calls(const Template& block, std::initializer_list<std::string_view> functions,
           bool (*has_argument)(std::string_view)) {
    return any_token(block, [&](std::string_view token, std::string_view rest) {
        const std::string_view name = token.substr(0, token.find('.'));  // fields may follow
        return std::ranges::find(functions, name) != functions.end() &&
               (has_argument == nullptr || has_argument(leading_literal(rest)));
    });
}

bool may_call(const Template& block, std::initializer_list<std::string_view> functions) {
    return !block.source_path().empty() || calls(block, functions);
}

bool calls_consul(const Template& block) {
    return calls(block, {"key", "keyExists", "keyOrDefault", "ls", "safeLs", "tree", "safeTree",
                         "service", "services", "node", "nodes", "datacenters"});
}

}  // namespace drover::schema
