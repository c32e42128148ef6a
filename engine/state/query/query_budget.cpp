#include "engine/state/query/query_budget.hpp"

#include <algorithm>
#include <string>

namespace drover::state {
namespace {

constexpr std::uint64_t steps_between_polls = 16384;
constexpr std::uint64_t steps_to_copy_row = 100;

}  // namespace

bool QueryBudget::spend_on_search(std::size_t text, std::size_t needle) {
    return spend(1 + text / 16 + std::uint64_t{text} * std::min(text, needle) / 1024);
}

bool QueryBudget::begin_row() {
    allowed_ += steps_for_row;
    return count(steps_to_copy_row);
}

void QueryBudget::poll_limits() {
    next_poll_ = total_ + steps_between_polls;
    if (!is_over_) is_over_ = exceeds_total() || (cancelled_ && cancelled_());
}

Error QueryBudget::error() const {
    if (spent_ <= allowed_) return {Errc::overloaded, "the query was ended early; try again"};
    return {Errc::invalid_argument,
            "the filter or search exceeds the limit of " + std::to_string(steps_max) +
                " steps and " + std::to_string(steps_for_row) +
                " more for each object; nest fewer any and all, or shorten its texts and regular "
                "expressions"};
}

}  // namespace drover::state
