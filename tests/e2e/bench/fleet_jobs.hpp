// The jobs that benchmarks run on a fleet.
#pragma once

#include <cstddef>
#include <string>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

// A new version replaces all of the job's allocations at once.
inline bool submit_version(Api& api, const std::string& id, std::size_t count,
                           std::size_t version) {
    const std::string job =
        R"({"Job":{"ID":")" + id + R"(","TaskGroups":[{"Name":"g","Count":)" +
        std::to_string(count) +
        R"(,"Update":{"MaxParallel":0},"Tasks":[{"Name":"main","Driver":"mock_driver",
           "Env":{"V":")" +
        std::to_string(version) + R"("},"Resources":{"CPU":400,"MemoryMB":1024}}]}]}})";
    return api.register_job(schema::parse_json(job).value()).fate == Written::Fate::done;
}

}  // namespace drover::agent::cluster
