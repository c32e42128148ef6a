// What one case of a what-if has done to the servers and to each job.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/migration/findings.hpp"
#include "engine/state/view.hpp"
#include "sim/tools/what_if/changes.hpp"
#include "sim/tools/what_if/instances.hpp"
#include "sim/tools/what_if/rollback.hpp"
#include "sim/tools/what_if/wait_log.hpp"

namespace drover::sim {

enum class Survival : std::uint8_t { survives, cannot_tell, fails };

struct JobOutcome {
    state::JobKey job;
    std::int64_t before{}, lowest{}, running{};
    // `missing` instances do not run in the end. The `blocked` ones among them fit on no node.
    std::int64_t missing{}, missing_before{}, blocked{}, preempted{};
    Duration degraded_for{};  // it had fewer instances than before, and fewer than it should have
    bool recovers{true};
    std::string reason{};
    std::map<Duration, std::int64_t> instances{};  // by the time since the change
    Duration outage{};  // the longest time for which one of its groups had no serving instance
    bool is_down{};     // that time does not end
    // The ends of each figure's range over all seeds.
    std::pair<std::int64_t, std::int64_t> running_range{};
    std::pair<Duration, Duration> outage_range{};
    std::vector<std::string> lost_dependencies{};
    std::int64_t stopped{};  // allocations that ran, and that the scheduler has stopped
    // One of its groups was down before the change. That is no outage of the change.
    WallTime down_since{};
    Duration down_before{};  // for how long
    bool stays_down{};
    std::vector<std::string> restarted_by{};  // the services whose changes restart its tasks

    [[nodiscard]] bool was_down() const { return down_since != WallTime{}; }
    [[nodiscard]] std::int64_t newly_missing() const {
        return std::max<std::int64_t>(missing - missing_before, 0);
    }
};

struct WhatIfOutcome {
    std::string change;
    std::int64_t servers{}, servers_left{};
    bool has_settled{};
    Duration time{};
    std::vector<JobOutcome> jobs{};  // those that are affected or down, the worst first
    std::vector<std::pair<Duration, std::string>> events{};
    // These are sentences. A failure or a doubt decides the verdict.
    std::vector<std::string> failures{}, doubts{}, assumptions{}, lost_data{};
    std::int64_t seeds{1}, failed_seeds{};
    migration::Findings release{};   // what the release of a held cluster does
    std::vector<NamedWait> waits{};  // the longest first
    std::vector<Rollback> rollbacks{};
    bool drain_is_overdue{};

    [[nodiscard]] bool keeps_quorum() const { return servers_left > servers / 2; }
    [[nodiscard]] std::int64_t newly_missing() const;
    [[nodiscard]] Survival verdict() const;
    [[nodiscard]] bool survives() const { return verdict() == Survival::survives; }
    [[nodiscard]] bool is_worse_than(const WhatIfOutcome& other) const;
    // Keeps the worse of two outcomes of one case, and the ranges of both.
    void merge(WhatIfOutcome other);
};

// What a simulated case has left behind.
struct CaseRecord {
    const WhatIf& what_if;
    const WhatIfCase& changes;
    const Instances& instances;
    state::StateView before, after;
    Instant began, ended;
    std::set<state::JobKey> overdue;  // the jobs that were on a drained node at its deadline
    bool is_stalled{};                // at that time, nothing else was in progress
    std::map<state::JobKey, std::string> obstacles{};  // what has stalled each job's deployment
};

// Returns the gravest reason why the job is not as it should be, or an empty text.
[[nodiscard]] std::string obstacle_of(const state::StateView& view, const state::JobKey& job);

// Returns the jobs that are affected, or were down before.
[[nodiscard]] std::vector<JobOutcome> job_outcomes(const CaseRecord& record, bool keeps_quorum);

[[nodiscard]] std::string job_label(const state::JobKey& job);
[[nodiscard]] std::string whole_seconds(Duration time);
// Says for how long a job has been down before the change.
[[nodiscard]] std::string down_sentence(const JobOutcome& job);

}  // namespace drover::sim
