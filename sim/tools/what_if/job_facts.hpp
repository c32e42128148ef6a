// What a verdict must know about a job beyond its simulated copy. It holds names, and no secret.
#pragma once

#include <optional>
#include <set>

#include "sim/tools/what_if/task_behaviour.hpp"

namespace drover::sim {

struct JobFacts {
    FailureMode failure_mode{};
    bool has_started{}, has_completed{};
    std::multimap<std::string, std::string> services{};  // the groups that provide each one
    std::set<std::string> reads{};                       // see services_read_by()
    bool lacks_variable{};
    // These are from the real cluster, because an import has no checks and no catalog.
    std::optional<std::int64_t> serving{};  // only of a service or system job that exists
    WallTime down_since{};
};

[[nodiscard]] JobFacts facts_of_job(const state::StateView& view, const state::JobPtr& original,
                                    const TaskBehaviour& behaviour);

}  // namespace drover::sim
