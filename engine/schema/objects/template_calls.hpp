// Finds the functions that a template calls, without running it. Text outside of actions, comments,
// strings, fields and variables are no calls.
#pragma once

#include <initializer_list>
#include <string_view>
#include <vector>

namespace drover::schema {

class Template;

// A token is a word, a literal with its quotes, or one other character. It points into the block.
using ActionTokens = std::vector<std::string_view>;
// Leaves out the text between actions, and their comments, spaces and trim markers.
[[nodiscard]] std::vector<ActionTokens> actions_of(const Template& block);

// Whether the block's `data` calls one of the functions. `has_argument` gets the string literal
// after the function's name, or an empty text.
[[nodiscard]] bool calls(const Template& block, std::initializer_list<std::string_view> functions,
                         bool (*has_argument)(std::string_view) = nullptr);
// A template from a `source` file may call any function.
[[nodiscard]] bool may_call(const Template& block,
                            std::initializer_list<std::string_view> functions);
[[nodiscard]] bool calls_consul(const Template& block);

}  // namespace drover::schema
