// How each job's tasks behave in the real cluster, as its allocations show it.
#pragma once

#include <map>
#include <set>

#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"
#include "sim/tools/what_if/task_times.hpp"

namespace drover::sim {

enum class FailureMode : std::uint8_t {
    none,
    crashes,       // every instance
    fails_checks,  // every instance
    unclear,       // some instances fail or wait, or an earlier version does
};

// The state does not show whether a start will succeed, so one that takes this long is doubted.
inline constexpr Duration usual_start_max = std::chrono::minutes{1};

class TaskBehaviour {
public:
    TaskBehaviour(const state::StateView& view, WallTime now);

    // Makes the simulated tasks of the copy take as long as the real ones, and fail like them.
    void apply(const state::JobPtr& original, schema::Job& copy) const;
    // Returns the failure mode of the job's first group that has any.
    [[nodiscard]] FailureMode failure_mode_of(const state::JobPtr& job) const;
    [[nodiscard]] bool has_started(const schema::Job& job) const;
    // Returns the tasks of that hook that take longer today than they are known to, and how long.
    [[nodiscard]] std::map<std::string, Duration> hanging_tasks_of(const schema::Job& job,
                                                                   std::string_view hook) const;
    // Returns the nodes on which a group of this version has failed, and has not served since.
    [[nodiscard]] std::set<std::pair<std::string, Uuid>> failed_places_of(
        const state::JobPtr& job) const;
    // The allocations that do not serve, and are not just starting. Their copies would start well.
    [[nodiscard]] const std::set<Uuid>& stuck() const { return stuck_; }

private:
    struct Version {
        state::JobPtr job;  // stands for all versions that can be updated in place to it
        std::map<FailureMode, int> instances{};
    };
    struct Group {
        TaskTimes times;
        std::vector<Version> versions;
        std::map<Uuid, state::AllocationPtr> latest;  // on each node, that has failed or serves
    };

    void add_successors_of_hanging_tasks(const state::StateView& view);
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
// Returns PATH@NAMESPACE of a missing variable that keeps its new instances from serving.
[[nodiscard]] std::string_view awaited_variable(const schema::TaskGroup& copy);
// Only `crashes` and `fails_checks` change the group.
void make_fail(schema::TaskGroup& copy, FailureMode mode);

}  // namespace drover::sim
