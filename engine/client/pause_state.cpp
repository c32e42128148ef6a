#include "engine/client/pause_state.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"

namespace drover::client {

Result<std::string> pause_state(const std::vector<AllocationSummary>& all, const Uuid& id,
                                const std::string& name) {
    const auto allocation = std::ranges::find(all, id, &AllocationSummary::id);
    if (allocation == all.end())
        return fail(Errc::not_found, "this node no longer holds the allocation " + id.text());
    const auto& tasks = allocation->tasks;
    const auto task = name.empty() && tasks.size() == 1
                          ? tasks.begin()
                          : std::ranges::find(tasks, name, &TaskSummary::name);
    if (task != tasks.end()) return task->state ? task->state->paused() : std::string{};
    std::string names;
    for (const auto& one : tasks) names += (names.empty() ? "" : ", ") + one.name;
    if (name.empty())
        return fail(Errc::invalid_argument, "task must be set to one of the tasks: " + names);
    return fail(Errc::not_found,
                "the allocation has no task \"" + name + "\"; its tasks are: " + names);
}

}  // namespace drover::client
