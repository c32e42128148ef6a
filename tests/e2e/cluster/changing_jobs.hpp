// A workload that repeatedly changes the task count of several jobs. At the end, a test can check
// that each desired task has exactly one process and that no process has leaked.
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
    // Requires agents on simulated hosts, where each has its own PID namespace. `steady` is the ID
    // of another job that is never changed but is included in the counts.
    ChangingJobs(std::uint64_t seed, Cluster& cluster, std::string steady)
        : prng_{Prng{seed}.stream("changing jobs")}, cluster_{cluster}, jobs_{std::move(steady)} {}

    // Registers a random job with a random count. The write may fail, because the final check uses
    // the counts that the servers have stored.
    void change_one();

    // Process counts by job ID. Jobs with a count of zero are omitted.
    using Processes = std::map<std::string, std::uint64_t>;
    // Returns the counts that the servers have stored, or nullopt if a request fails.
    [[nodiscard]] std::optional<Processes> desired();
    [[nodiscard]] Processes running();

private:
    Prng prng_;
    Cluster& cluster_;
    std::set<std::string> jobs_;
};

}  // namespace drover::agent::cluster
