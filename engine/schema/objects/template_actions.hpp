// Splits a template into the tokens of its actions. template_calls.cpp implements it.
#pragma once

#include <string_view>
#include <vector>

namespace drover::schema {

class Template;

// A token is a word, a literal with its quotes, or one other character. It points into the block.
using ActionTokens = std::vector<std::string_view>;

// Leaves out the text between actions, and their comments, spaces and trim markers.
[[nodiscard]] std::vector<ActionTokens> actions_of(const Template& block);

}  // namespace drover::schema
