// The changes of a what-if, as the user has written them.
#pragma once

#include <string>
#include <vector>

namespace drover::sim {

struct Question {
    std::vector<std::string> lost_datacenters{}, lost_pools{}, lost_nodes{}, lost_servers{};
    std::vector<std::string> drained_nodes{}, job_files{};
    std::vector<std::string> scalings{};   // JOB=COUNT or JOB/GROUP=COUNT
    std::vector<std::string> new_nodes{};  // NODE=COUNT
    std::vector<std::string> rebalance_goals{};
    std::string survive{};         // datacenter, node or server
    std::string assumed_broken{};  // crashes or unhealthy: what the new versions of job_files do
    std::string namespace_{"default"};
    std::string drain_deadline{"1h"}, horizon{};
    std::string max_outage{"1m"};
    bool ignores_system_jobs{};  // in a drain
    unsigned seeds{};            // 0: by the size of the cluster
    bool evaluates_all{};
    bool releases{};  // a held cluster
};

}  // namespace drover::sim
