// Resolves the changes that a user names to the machines and requests of an imported cluster.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/server/boundary.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/tools/what_if/job_facts.hpp"
#include "sim/tools/what_if/live_facts.hpp"
#include "sim/tools/what_if/question.hpp"

namespace drover::sim {

// Changes that happen together. Nodes count from 0.
struct WhatIfCase {
    std::vector<std::string> texts;      // such as "datacenter dc1 is lost"
    std::set<std::string> lost_servers;  // their IDs as text
    std::set<std::uint32_t> lost_nodes, drained_nodes;
    std::set<state::JobKey> changed_jobs;
    std::set<state::JobKey> broken_jobs;  // their new versions are assumed to fail
    FailureMode broken_as{};
    std::vector<std::string> assumptions;
    std::vector<state::NodePtr> new_nodes;
    std::vector<server::RequestPtr> requests;
    std::vector<std::string> rebalance_goals;  // it follows the other changes
    bool releases{};
};

struct WhatIf {
    // The state has one server, because only the quorum and the leader matter, and both are
    // counted.
    ImportedStatePtr state;
    std::vector<state::ServerPtr> voters;
    LiveFacts live;
    std::map<state::JobKey, JobFacts> jobs;
    std::set<Uuid> stuck;             // see TaskBehaviour::stuck()
    std::set<state::JobKey> catalog;  // the services that have instances in the real cluster
    std::vector<WhatIfCase> cases;
    Duration drain_deadline{}, horizon{}, max_outage{};  // a deadline of 0 is none, below 0 at once
    bool ignores_system_jobs{};
    unsigned seeds{};
};

[[nodiscard]] Result<WhatIf> prepare_what_if(const Backup& backup, const Question& question,
                                             const LiveFacts& live = {});

}  // namespace drover::sim
