// Who may send which request. See docs/reference/rights.md, and the
// tables of docs/reference/events.md and docs/reference/views.md.
#pragma once

#include "sim/model/access/caller.hpp"

namespace drover::sim::model::access {

[[nodiscard]] bool may_send(const Caller& caller, const schema::Request& request,
                            const Store& store);

// A node may report on itself, and read what its own allocations need.
[[nodiscard]] bool node_may_send(const std::string& node, const schema::Request& request,
                                 const Store& store);

}  // namespace drover::sim::model::access
