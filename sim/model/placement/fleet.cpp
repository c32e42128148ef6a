#include "sim/model/placement/fleet.hpp"

#include <algorithm>

#include "sim/model/placement/quotas.hpp"

namespace drover::sim::model {

const schema::TaskGroup* find_group(const schema::Job& job, std::string_view name) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.name() == name) return &group;
    }
    return nullptr;
}

bool is_same_job(const schema::Job& one, const schema::Job& other) {
    return one.id() == other.id() && one.namespace_() == other.namespace_();
}

bool takes_work(const schema::Node& node) {
    const bool has_full_disk = std::ranges::any_of(node.attributes(), [](const auto& one) {
        return one.key() == "unique.storage.problem" && !one.value().empty();
    });
    return node.status() == "ready" && !node.has_drain_strategy() &&
           node.scheduling_eligibility() == "eligible" && !has_full_disk;
}

const Host* Fleet::host_of(const Instance& instance) const {
    const auto found = hosts.find(instance->node_id());
    return found == hosts.end() ? nullptr : &found->second;
}

void Fleet::add(const Instance& instance) {
    charge(*this, instance);
    if (host_of(instance) != nullptr) hosts.at(instance->node_id()).live.push_back(instance);
}

void Fleet::remove(const std::string& node_id, const std::string& allocation_id) {
    note_stop(*this, allocation_id);
    if (!hosts.contains(node_id)) return;
    std::erase_if(hosts.at(node_id).live,
                  [&](const Instance& one) { return one->id() == allocation_id; });
}

Fleet Fleet::without(const Instance& instance) const {
    Fleet rest = *this;
    rest.remove(instance->node_id(), instance->id());
    return rest;
}

}  // namespace drover::sim::model
