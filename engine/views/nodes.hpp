// The rows of nodes, which the overview shares with the views of nodes.
#pragma once

#include "engine/views/context.hpp"

namespace drover::views {

struct NodeLoad {
    const state::NodeFacts* facts;
    state::Usage usage;  // of the allocations that the caller may see

    [[nodiscard]] const schema::Node& operator*() const { return *facts->node; }
    [[nodiscard]] std::string_view state() const;
    [[nodiscard]] schema::NodeRow row() const;
    void add_to(schema::Reservation& sum) const;
};

// Returns all nodes, ordered by ID. If the query names a job, only its allocations count.
[[nodiscard]] std::vector<NodeLoad> node_loads(Context& context);

}  // namespace drover::views
