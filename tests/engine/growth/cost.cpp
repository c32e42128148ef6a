#include "tests/engine/growth/cost.hpp"

#include "engine/schema/objects/work_budget.hpp"
#include "tests/engine/growth/allocation_meter.hpp"
#include "tests/engine/growth/examples.hpp"
#include "tests/engine/growth/node_pipeline.hpp"

namespace drover::growth {
namespace {

// A node starts its tasks in many steps, and frees the bytes of each before the next.
constexpr double node_weight = 0.25;

template <class Work>
double weighted_bytes(double weight, const Work& work) {
    const AllocationMeter meter{static_cast<std::int64_t>(3 * excess_bytes_max / weight)};
    try {
        work();
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the meter has ended it
    }
    return weight * static_cast<double>(meter.bytes());
}

}  // namespace

Cost cost_of(const schema::Request& request, Depth depth) {
    Cost cost{.input = static_cast<double>(schema::memory_of(request))};
    state::State state = state::State::fork(example_state());
    Outcome outcome;
    cost.bytes = weighted_bytes(1, [&] { outcome = carry_out(state, request, depth); });
    cost.is_accepted = outcome.refusal.empty();
    cost.rows = static_cast<double>(outcome.rows);
    if (depth == Depth::node && outcome.placed)
        cost.bytes += weighted_bytes(node_weight, [&] {
            cost.started_tasks = start_on_node(state.view(), *outcome.placed);
        });
    return cost;
}

}  // namespace drover::growth
