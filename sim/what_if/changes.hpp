// Resolves the changes that a user names to the machines and requests of an imported cluster.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/server/boundary.hpp"
#include "sim/import/imported_state.hpp"
#include "sim/what_if/question.hpp"

namespace drover::sim {

// Changes that happen together. Machines count from 0.
struct WhatIfCase {
    std::vector<std::string> texts;  // such as "datacenter dc1 is lost"
    std::set<std::uint32_t> lost_servers, lost_nodes, drained_nodes;
    std::vector<state::NodePtr> new_nodes;
    std::vector<server::RequestPtr> requests;
};

struct WhatIf {
    ImportedStatePtr state;
    std::vector<WhatIfCase> cases;
    Duration drain_deadline{}, horizon{};
};

[[nodiscard]] Result<WhatIf> prepare_what_if(const Backup& backup, const Question& question);

}  // namespace drover::sim
