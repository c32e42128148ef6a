// What a verdict must know about a job beyond its simulated copy. It holds names, and no secret.
#pragma once

#include <optional>
#include <set>

#include "sim/tools/what_if/task_behaviour.hpp"

namespace drover::sim {

struct JobFacts {
    FailureMode failure_mode{};
    bool has_started{};
    std::map<std::string, Duration> hanging_tasks{};         // poststop ones; see TaskBehaviour
    std::map<std::string, Duration> hanging_starts{};        // prestart ones
    std::set<std::pair<std::string, Uuid>> failed_places{};  // likewise
    // These are from the real cluster, because an import has no checks and no catalog.
    std::optional<std::int64_t> serving{};  // only of a service or system job that exists
    WallTime down_since{};
};

[[nodiscard]] JobFacts facts_of_job(const state::StateView& view, const state::JobPtr& original,
                                    const TaskBehaviour& behaviour);

}  // namespace drover::sim
