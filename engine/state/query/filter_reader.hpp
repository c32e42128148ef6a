// The syntax tree and parser of filter expressions, used only by filters and binding-rule
// selectors.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/state/query/filter.hpp"

namespace re2 {
class RE2;
}

namespace drover::state {

struct Filter::Expression {
    enum class Kind : std::uint8_t {
        any_of,
        all_of,
        negation,
        some,   // `any`: some selected element matches the sub-expression
        every,  // `all`: every selected element matches it
        equals,
        contains,
        empty,
        nil,
        matches
    };
    Kind kind{};
    std::vector<std::shared_ptr<const Expression>> parts{};  // operands of the first five kinds
    std::vector<std::string> selector{};                     // path to the tested value
    std::string value{};
    std::shared_ptr<const re2::RE2> pattern{};
    // For `any` and `all`: the variables bound to an element's index or key, and to its value.
    // Empty if not bound.
    std::string key_name{}, value_name{};
    bool names_one{};  // only value_name was given; it binds a list's value or a map's key
};

using ExpressionPtr = std::shared_ptr<const Filter::Expression>;

[[nodiscard]] Result<ExpressionPtr> read_filter(std::string_view text, QueryBudget& budget);
// Evaluates the expression for a JSON object without a schema. A missing member counts as empty.
// Fails if the expression exceeds the default budget.
[[nodiscard]] Result<bool> holds_for_json(const Filter::Expression& expression,
                                          const schema::JsonValue& object);

}  // namespace drover::state
