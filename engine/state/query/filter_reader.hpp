// The tree behind a filter, and how it is read. Only filters and the selectors of binding rules
// use it.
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
        some,   // of what the selector holds fits the part
        every,  // one does
        equals,
        contains,
        empty,
        nil,
        matches
    };
    Kind kind{};
    std::vector<std::shared_ptr<const Expression>> parts{};  // of the first five
    std::vector<std::string> selector{};                     // of the others: member by member
    std::string value{};
    std::shared_ptr<const re2::RE2> pattern{};
    // Of any and all: the names for an element's place or key, and for its value. Empty: none
    // given.
    std::string key_name{}, value_name{};
    bool names_one{};  // a single name: the value of a list, the key of a map; it is in value_name
};

using ExpressionPtr = std::shared_ptr<const Filter::Expression>;

[[nodiscard]] Result<ExpressionPtr> read_filter(std::string_view text, QueryBudget& budget);
// For an object without a schema. A member that it does not have counts as empty. It fails where
// the expression exceeds the usual budget.
[[nodiscard]] Result<bool> holds_for_json(const Filter::Expression& expression,
                                          const schema::JsonValue& object);

}  // namespace drover::state
