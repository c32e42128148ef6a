// Lists what the servers still have to do for a job or a node. A cluster at rest has no obligation
// but those that lack capacity.
#pragma once

#include <string>
#include <vector>

#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

struct Obligation {
    std::string action;  // completes the sentence "The servers must ..."
    WallTime due{};
    Fit fit{};  // whether the cluster has the capacity for it
    // A leader may take this long on top of its usual reaction, since it keeps the timer in memory.
    Duration grace{};
};
using Obligations = std::vector<Obligation>;

[[nodiscard]] Obligations obligations_of(const Fleet& fleet, const JobRecords& records);
[[nodiscard]] Obligations obligations_of(const Host& host);

// All of the job's instances are in service, and none has a surge.
[[nodiscard]] bool has_free_budget(const Fleet& fleet, const JobRecords& records);
// A drain moves the allocation only after all others, or at its deadline.
[[nodiscard]] bool leaves_last(const Instance& one);

}  // namespace drover::sim::model
