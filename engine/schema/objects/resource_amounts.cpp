#include "engine/schema/objects/resource_amounts.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"

namespace drover::schema {
namespace {

const AllocTaskLifecycle* lifecycle_of(const AllocatedResources& resources,
                                       const std::string& task) {
    for (const TaskLifecyclePair& pair : resources.task_lifecycles()) {
        if (pair.key() == task && !pair.value().hook().empty()) return &pair.value();
    }
    return nullptr;
}

}  // namespace

ResourceAmounts peak_amounts(const AllocatedResources& resources) {
    ResourceAmounts main, before, after;
    std::int64_t pinned_cpu = 0;
    for (const AllocatedTaskResources& task : resources.tasks()) {
        ResourceAmounts one{
            .memory_mb = task.memory().memory_mb(),
            .memory_max_mb = std::max(task.memory().memory_mb(), task.memory().memory_max_mb())};
        (task.cpu().reserved_cores().empty() ? one.cpu_mhz : pinned_cpu) += task.cpu().cpu_shares();
        const AllocTaskLifecycle* const lifecycle = lifecycle_of(resources, task.task());
        if (lifecycle == nullptr || lifecycle->hook() == "poststart") {
            main.add(one);
        } else if (lifecycle->hook() == "poststop") {
            after.add(one);
        } else {
            before.add(one);
            if (lifecycle->sidecar()) main.add(one);
        }
    }
    return {std::max({main.cpu_mhz, before.cpu_mhz, after.cpu_mhz}) + pinned_cpu,
            std::max({main.memory_mb, before.memory_mb, after.memory_mb}),
            std::max({main.memory_max_mb, before.memory_max_mb, after.memory_max_mb}),
            resources.shared().disk_mb()};
}

ResourceAmounts allocatable_amounts(const Node& node) {
    const auto& total = node.node_resources();
    const auto& reserved = node.reserved_resources();
    const auto without = [](std::int64_t amount, std::uint64_t kept) {
        return amount - static_cast<std::int64_t>(kept);
    };
    return {.cpu_mhz = without(total.cpu().cpu_shares(), reserved.cpu().cpu_shares()),
            .memory_mb = without(total.memory().memory_mb(), reserved.memory().memory_mb()),
            .disk_mb = without(total.disk().disk_mb(), reserved.disk().disk_mb())};
}

}  // namespace drover::schema
