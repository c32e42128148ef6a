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

std::optional<std::size_t> Hosts::position_of(const std::string& id) const {
    const auto found = std::ranges::lower_bound(*shared_, id, {}, &Host::id);
    if (found == shared_->end() || found->id() != id) return std::nullopt;
    return static_cast<std::size_t>(found - shared_->begin());
}

const Host* Hosts::find(const std::string& id) const {
    const auto position = position_of(id);
    if (!position) return nullptr;
    const auto edited = edits_.find(*position);
    return edited != edits_.end() ? &edited->second : &(*shared_)[*position];
}

Host* Hosts::edit(const std::string& id) {
    const auto position = position_of(id);
    if (!position) return nullptr;
    return &edits_.try_emplace(*position, (*shared_)[*position]).first->second;
}

const Host* Fleet::host_of(const Instance& instance) const {
    return hosts.find(instance->node_id());
}

void Fleet::add(const Instance& instance) {
    charge(*this, instance);
    if (Host* const host = hosts.edit(instance->node_id())) host->live.push_back(instance);
}

void Fleet::remove(const std::string& node_id, const std::string& allocation_id) {
    note_stop(*this, allocation_id);
    if (Host* const host = hosts.edit(node_id))
        std::erase_if(host->live, [&](const Instance& one) { return one->id() == allocation_id; });
}

Fleet Fleet::without(const Instance& instance) const {
    Fleet rest = *this;
    rest.remove(instance->node_id(), instance->id());
    return rest;
}

}  // namespace drover::sim::model
