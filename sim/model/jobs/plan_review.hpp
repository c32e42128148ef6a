// Judges one plan of the scheduler against the state from which it was made. Each of the files
// review_*.cpp has the rules for one part of a plan.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

inline constexpr double score_tolerance = 0.002;  // the scheduler computes with integers

struct PlanCase {
    const Fleet& fleet;
    const JobRecords& records;
    const schema::SchedulerOutput& output;
    schema::SchedulerConfiguration settings;  // for the job's node pool
    WallTime now;
    bool deploys_system_jobs{};  // the cluster's feature level allows that
    bool keeps_annotations{};    // that too
    // A plan that runs beside others gets only a part of the nodes. Empty means all of them.
    std::function<bool(const Host&)> is_in_part{};
    Instances placed{};   // in the order in which the scheduler has placed them
    Instances updated{};  // as they are after the plan
    Instances stopped{};  // as they were before it; only live ones
    // These have the IDs of `stopped`, and of the predecessors of `placed`.
    std::set<std::string> stopped_ids{}, replaced_ids{};
    // Of a large plan, only a sample of the changes is judged. The others only take effect.
    std::set<std::string> unjudged_ids{};

    [[nodiscard]] bool stops(const Instance& one) const { return stopped_ids.contains(one->id()); }
    [[nodiscard]] bool replaces(const Instance& one) const {
        return replaced_ids.contains(one->id());
    }
    // The work of a new version replaces failed batch work without being an attempt at it.
    [[nodiscard]] bool reschedules(const Instance& one) const {
        return replaces(one) && !is_per_node(*one.job) &&
               (one.job->type() == "service" || records.is_current(one));
    }
    [[nodiscard]] bool judges(const Instance& one) const {
        return !unjudged_ids.contains(one->id());
    }
};

struct Finding {
    enum Promise : std::uint8_t {
        constraints,
        grant,
        preference,
        preemption,
        stop_cause,
        count,
        reschedule,
        deployment,
        explanation,
        surge
    };
    Promise promise{};
    std::string violation;  // empty if the plan keeps the promise in this case
};
using Findings = std::vector<Finding>;

// Is each allocation on the right node, with the right resources and the fewest evictions?
void review_nodes(const PlanCase& plan, Findings& findings);
// Does each stop have a cause?
void review_stops(const PlanCase& plan, Findings& findings);
// Is each new allocation needed now?
void review_additions(const PlanCase& plan, Findings& findings);
// Do updates and deployments follow the `update` block?
void review_rollout(const PlanCase& plan, Findings& findings);
// Does each surge have a cause and a slot, and does the old allocation run until it is healthy?
void review_surges(const PlanCase& plan, Findings& findings);
// Such a plan does nothing else, and is followed by another evaluation.
[[nodiscard]] bool only_ends_surges(const PlanCase& plan);
// Do the counts of `job plan` describe the plan?
void review_annotations(const PlanCase& plan, Findings& findings);
// Do the metrics and the follow-up evaluations describe it?
void review_explanation(const PlanCase& plan, Findings& findings);

}  // namespace drover::sim::model
