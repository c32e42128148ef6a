// Jobs that are told again and again to run in another number of tasks, and the processes that
// really run for each job in the end: one for each task, and none that nobody knows of.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/prng.hpp"
#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {

class ChangingJobs {
public:
    // Only where the agents are on hosts: there each one's processes are its own. `steady` is a job
    // that runs beside these and is counted with them.
    ChangingJobs(std::uint64_t seed, Cluster& cluster, std::string steady)
        : prng_{Prng{seed}.stream("changing jobs")}, cluster_{cluster}, jobs_{std::move(steady)} {}

    // It does not matter whether it is taken: what the servers say afterwards counts.
    void change_one();

    // By job; jobs without any are left out.
    using Processes = std::map<std::string, std::uint64_t>;
    // None where some question got no answer.
    [[nodiscard]] std::optional<Processes> asked_for();
    [[nodiscard]] Processes running();

private:
    Prng prng_;
    Cluster& cluster_;
    std::set<std::string> jobs_;
};

}  // namespace drover::agent::cluster
