// See changed_behaviour.hpp.
#include "sim/upgrade_plan/changed_behaviour.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"

namespace drover::sim {
namespace {

struct TaskInJob {
    const schema::Job& job;
    const schema::TaskGroup& group;
    const schema::Task& task;
};

struct TaskRule {
    bool (*applies)(const TaskInJob&);
    const char* change;
};

bool has_static_port(const schema::NetworkResource& network) {
    return !network.reserved_ports().empty();
}

constexpr TaskRule task_rules[]{
    {[](auto& in) { return in.job.type().ends_with("batch"); },
     "Work that a drain's deadline stops is failed, and runs again by its reschedule policy."},
    {[](auto& in) { return in.group.max_run_duration() > 0; },
     "max_run_duration counts from the start of the first task."},
    {[](auto& in) { return std::ranges::any_of(in.group.networks(), has_static_port); },
     "A node with IPv4 and IPv6, or several default addresses, offers a static port only once."},
    {[](auto& in) { return in.group.ephemeral_disk().migrate(); },
     "A node keeps the data until the replacement has fetched it, even on a full disk."},
};

constexpr std::pair<const char*, const char*> changed_keys[]{
    {"client.drain_on_shutdown",
     "The agent stays until its ephemeral disks have been migrated, or until the deadline."},
};

template <class Matches>
std::vector<std::string> jobs_where(const state::StateView& view, Matches matches) {
    std::vector<std::string> names;
    for (const auto& job : view.jobs()) {
        if (!job->stop() && job->parent_id().empty() && matches(*job))
            names.push_back(job->namespace_() + "/" + job->id());
    }
    return names;
}

}  // namespace

std::vector<ChangedBehaviour> changed_behaviour(const state::StateView& view) {
    std::vector<ChangedBehaviour> all;
    for (const TaskRule& rule : task_rules) {
        const auto has_such_task = [&](const schema::Job& job) {
            return std::ranges::any_of(job.task_groups(), [&](const auto& group) {
                return std::ranges::any_of(group.tasks(), [&](const auto& task) {
                    return rule.applies({job, group, task});
                });
            });
        };
        all.push_back({"job", jobs_where(view, has_such_task), rule.change});
    }
    for (const auto& [key, change] : changed_keys)
        all.push_back({"configuration key", {key}, change});
    std::erase_if(all, [](const auto& one) { return one.names.empty(); });
    return all;
}

}  // namespace drover::sim
