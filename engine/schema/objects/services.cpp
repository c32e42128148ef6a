#include "engine/schema/objects/services.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/schema/canonical.hpp"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/job.pb.h"

namespace drover::schema {

bool has_native_services(const TaskGroup& group) {
    const auto has_any = [](const auto& owner) {
        return std::ranges::any_of(owner.services(),
                                   [](const Service& one) { return one.provider() == "nomad"; });
    };
    return has_any(group) || std::ranges::any_of(group.tasks(), has_any);
}

bool has_rolling_templates(const TaskGroup& group) {
    return std::ranges::any_of(group.tasks(), [](const Task& task) {
        return std::ranges::any_of(task.templates(), &Template::rolling);
    });
}

std::string consul_cluster_of(const Service& service, const TaskGroup& group, const Task* task) {
    const Consul& nearest = task != nullptr && task->has_consul() ? task->consul() : group.consul();
    for (const std::string* const name : {&service.cluster(), &nearest.cluster()}) {
        if (!name->empty() && *name != "default") return *name;
    }
    return "default";
}

std::string cluster_attribute(std::string_view product, std::string_view cluster,
                              std::string_view key) {
    std::string attribute{product};
    if (cluster != "default") attribute.append(".").append(cluster);
    return attribute.append(".").append(key);
}

std::string instance_id_prefix(const Uuid& allocation) {
    return "_nomad-task-" + allocation.text() + "-";
}

bool takes_traffic(const ServiceRegistration& instance) {
    return instance.health() == ServiceRegistration::PASSING ||
           instance.health() == ServiceRegistration::WARNING;
}

int current_weight(const ServiceRegistration& instance) {
    const bool warns = instance.health() == ServiceRegistration::WARNING;
    return std::max(warns ? instance.warning_weight() : instance.weight(), 1);
}

void choose_instances(std::vector<const ServiceRegistration*>& instances, std::size_t count,
                      std::string_view key) {
    std::vector<std::pair<std::uint64_t, const ServiceRegistration*>> ranked;
    ranked.reserve(instances.size());
    for (const ServiceRegistration* const one : instances) {
        ranked.emplace_back(hash128(one->id() + '\0' + std::string{key}).high, one);
    }
    std::ranges::stable_sort(ranked, {}, [](const auto& one) { return one.first; });
    instances.resize(std::min(count, instances.size()));
    for (std::size_t i = 0; i < instances.size(); ++i) instances[i] = ranked[i].second;
}

}  // namespace drover::schema
