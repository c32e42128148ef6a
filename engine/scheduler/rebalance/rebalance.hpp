// Plans a rebalance: a pure function from the state to a list of moves.
#pragma once

#include <functional>

#include "engine/base/result.hpp"
#include "engine/schema/rebalance.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

struct RebalanceScope {
    std::string namespace_ = "*";  // only its allocations move
    // Other namespaces are neither moved nor named.
    std::function<bool(std::string_view namespace_)> may_read = [](auto) { return true; };
    std::function<bool()> cancelled{};
};

// A plan that reaches its limit of moves or of work ends early, and says so in a note.
[[nodiscard]] Result<schema::Rebalance> plan_rebalance(const state::StateView& view,
                                                       const schema::RebalanceQuery& query,
                                                       const RebalanceScope& scope = {});

}  // namespace drover::scheduler
