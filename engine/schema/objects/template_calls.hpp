// Finds the functions that a template calls, without running it. Text outside of actions, comments,
// strings, fields and variables are no calls.
#pragma once

#include <initializer_list>
#include <string_view>

namespace drover::schema {

class Template;

// Whether the block's `data` calls one of the functions. `has_argument` gets the string literal
// after the function's name, or an empty text.
[[nodiscard]] bool calls(const Template& block, std::initializer_list<std::string_view> functions,
                         bool (*has_argument)(std::string_view) = nullptr);
// A template from a `source` file may call any function.
[[nodiscard]] bool may_call(const Template& block,
                            std::initializer_list<std::string_view> functions);
[[nodiscard]] bool calls_consul(const Template& block);

}  // namespace drover::schema
