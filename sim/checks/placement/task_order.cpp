#include "sim/checks/placement/task_order.hpp"

#include "engine/schema/job.pb.h"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void TaskOrderChecker::task_started(World& world, const NodeProcess& node,
                                    const client::TaskKey& key) {
    const ServerProcess* const server = world.most_advanced();
    started_.emplace(key.allocation, key.task);
    const auto row = server == nullptr ? nullptr : server->view().allocation(key.allocation);
    if (!row || row->body.create_index() <= world.imported_index()) return;
    const auto& tasks = group_named(*row->job, row->body.task_group())->tasks();
    const auto self = std::ranges::find(tasks, key.task, &schema::Task::name);
    if (self == tasks.end()) return;
    const auto is_running = [&](const schema::Task& task) {
        return std::ranges::any_of(node.tasks.running(), [&](const auto& one) {
            return one.key.allocation == key.allocation && one.key.task == task.name();
        });
    };
    for (const schema::Task& other : tasks) {
        const auto require = [&](bool holds, const char* event) {
            world.judge("lifecycle");
            if (!holds)
                world.fail("lifecycle", "task " + key.task + " of " +
                                            std::string{row->body.name()} + " starts before task " +
                                            other.name() + " has " + event);
        };
        const std::pair name{key.allocation, other.name()};
        if (!self->has_lifecycle() && other.lifecycle().hook() == "prestart") {
            require(started_.contains(name), "started");
            require(other.lifecycle().sidecar() || ended_.contains(name), "ended");
        }
        if (other.has_lifecycle()) continue;
        if (self->lifecycle().hook() == "poststart") require(started_.contains(name), "started");
        if (self->lifecycle().hook() == "poststop") require(!is_running(other), "ended");
    }
}

}  // namespace drover::sim
