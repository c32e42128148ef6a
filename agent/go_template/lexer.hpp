// The lexer: splits a template into actions and the literal text between them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/strings.hpp"

namespace drover::agent::go_template {

struct Piece {
    std::string_view text;  // for an action, the text between its delimiters
    bool action{};
    std::string place{};  // an action's position and source, for errors
};

[[nodiscard]] std::vector<Piece> pieces_of(std::string_view text, std::string_view left,
                                           std::string_view right);

// Returns the index after the closing quote of the string or character literal that starts at `at`.
[[nodiscard]] std::size_t end_of_quoted(std::string_view text, std::size_t at);

[[nodiscard]] inline bool is_space(char c) { return ascii_blanks.contains(c); }

}  // namespace drover::agent::go_template
