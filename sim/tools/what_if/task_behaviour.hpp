// How each job's tasks behave in the real cluster, as its allocations show it.
#pragma once

#include <map>
#include <set>

#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::sim {

enum class FailureMode : std::uint8_t {
    none,
    crashes,       // every instance
    fails_checks,  // every instance
    unclear,       // some instances fail or wait, or an earlier version does
};

class TaskBehaviour {
public:
    TaskBehaviour(const state::StateView& view, WallTime now);

    // Makes the simulated tasks of the copy take as long as the real ones, and fail like them.
    void apply(const state::JobPtr& original, schema::Job& copy) const;
    // Returns the failure mode of the job's first group that has any.
    [[nodiscard]] FailureMode failure_mode_of(const state::JobPtr& job) const;
    [[nodiscard]] bool has_started(const schema::Job& job) const;
    [[nodiscard]] bool has_completed(const schema::Job& job) const;
    // The allocations that do not serve, and are not just starting. Their copies would start well.
    [[nodiscard]] const std::set<Uuid>& stuck() const { return stuck_; }

private:
    // A start, the first passing check and a stop have their longest observed time.
    struct TaskTimes {
        std::optional<Duration> start, stop;
        std::vector<Duration> runs;  // sorted
    };
    struct Version {
        state::JobPtr job;  // stands for all versions that can be updated in place to it
        std::map<FailureMode, int> instances{};
    };
    struct Group {
        std::map<std::string, TaskTimes> tasks;
        Duration ready{};
        std::vector<Version> versions;
    };

    static void add_times(const state::AllocationRow& row, Group& group);
    [[nodiscard]] const Group& find(const schema::Job& job, const std::string& name) const;
    [[nodiscard]] FailureMode failure_mode_of(const state::JobPtr& job,
                                              const std::string& name) const;

    std::map<std::pair<state::JobKey, std::string>, Group>
        groups_;  // children count for their parent
    std::set<Uuid> stuck_;
};

// Whether the simulated copy of a group never keeps running.
[[nodiscard]] bool always_crashes(const schema::TaskGroup& copy);
[[nodiscard]] bool always_fails_checks(const schema::TaskGroup& copy);

}  // namespace drover::sim
