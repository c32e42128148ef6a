#include "engine/jobspec/consul_vault/clusters.hpp"

#include <algorithm>

#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/template_calls.hpp"

namespace drover::jobspec {
namespace {

// A node logs in to Consul for such a task, also without a `consul` block.
bool may_read_consul(const schema::Task& task) {
    return std::ranges::any_of(task.templates(),
                               [](const schema::Template& one) {
                                   return !one.source_path().empty() || schema::calls_consul(one);
                               }) ||
           std::ranges::any_of(task.identities(),
                               [](const auto& one) { return one.name().starts_with("consul_"); });
}

template <class Block>
void name_cluster(Block& block, const std::string& name) {
    if (block.cluster().empty()) block.set_cluster(name);
}

template <class Owner>
void name_cluster_of_services(Owner& owner, const std::string& name) {
    for (schema::Service& service : *owner.mutable_services()) {
        if (service.provider() != "nomad") name_cluster(service, name);
    }
}

// Whatever names no cluster takes that of its task's block, or else of its group's.
void use_default_consul(schema::TaskGroup& group, const std::string& name) {
    if (group.has_consul()) {
        name_cluster(*group.mutable_consul(), name);
    } else {
        name_cluster_of_services(group, name);
    }
    for (schema::Task& task : *group.mutable_tasks()) {
        if (task.has_consul() || (!group.has_consul() && may_read_consul(task))) {
            name_cluster(*task.mutable_consul(), name);
        } else if (!group.has_consul()) {
            name_cluster_of_services(task, name);
        }
    }
}

}  // namespace

void use_default_clusters(schema::Job& job, const std::string& vault, const std::string& consul) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (!consul.empty() && consul != "default") use_default_consul(group, consul);
        for (schema::Task& task : *group.mutable_tasks()) {
            if (!vault.empty() && task.has_vault()) name_cluster(*task.mutable_vault(), vault);
        }
    }
}

std::set<std::string> vault_clusters_of(const schema::Job& job) {
    std::set<std::string> names;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            if (!task.has_vault()) continue;
            names.insert(task.vault().cluster().empty() ? "default" : task.vault().cluster());
        }
    }
    return names;
}

std::set<std::string> consul_clusters_of(const schema::Job& job) {
    std::set<std::string> names;
    for (const schema::TaskGroup& group : job.task_groups()) {
        const auto add_services = [&](const auto& owner, const schema::Task* task) {
            for (const schema::Service& service : owner.services()) {
                if (service.provider() != "nomad")
                    names.insert(schema::consul_cluster_of(service, group, task));
            }
        };
        add_services(group, nullptr);
        for (const schema::Task& task : group.tasks()) {
            add_services(task, &task);
            if (group.has_consul() || task.has_consul() || may_read_consul(task))
                names.insert(schema::consul_cluster_of({}, group, &task));
        }
    }
    return names;
}

}  // namespace drover::jobspec
