// Explains why a group fits on no node, with the amounts that it needs and that there are.
#pragma once

#include <string>

#include "engine/schema/allocation.pb.h"
#include "engine/state/view.hpp"

namespace drover::views {

enum class Amounts : std::uint8_t {
    none,      // no node is examined, which is fast
    capacity,  // names the largest node's capacity, which does not depend on other jobs
    free,      // names the largest free amount
    nodes,     // also names nodes and their attributes
};

// `metrics` are those of the failed placement. They are null if its evaluation was collected.
[[nodiscard]] std::string placement_text(const state::StateView& view, const state::JobPtr& job,
                                         const schema::TaskGroup& group,
                                         const schema::AllocMetric* metrics, Amounts amounts);

[[nodiscard]] std::string no_node_text(const state::StateView& view, const schema::Job& job,
                                       Amounts amounts);

}  // namespace drover::views
