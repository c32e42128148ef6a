// Handles service requests, and adds the node constraints that a job needs for Consul and Vault.
// See draft.hpp.
#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"

namespace drover::server {
namespace {

// Maps each required node attribute to the warning shown if no node has it.
using ExternalNeeds = std::map<std::string, std::string>;

ExternalNeeds external_needs(const schema::TaskGroup& group) {
    ExternalNeeds needs;
    const auto add_services = [&](const auto& owner, const schema::Task* task) {
        for (const schema::Service& service : owner.services()) {
            if (service.provider() != "consul") continue;
            const std::string cluster = schema::consul_cluster_of(service, group, task);
            needs.emplace(schema::cluster_attribute("consul", cluster),
                          "no node reaches the Consul cluster " + quoted(cluster) +
                              ", so service " + quoted(service.name()) +
                              " is checked but not registered; set provider = \"nomad\", or give "
                              "agents a consul block");
        }
    };
    add_services(group, nullptr);
    for (const schema::Task& task : group.tasks()) {
        add_services(task, &task);
        if (!task.has_vault()) continue;
        const std::string cluster =
            task.vault().cluster().empty() ? "default" : task.vault().cluster();
        needs.emplace(schema::cluster_attribute("vault", cluster),
                      "no node reaches the Vault cluster " + quoted(cluster) + ", so task " +
                          quoted(task.name()) + " cannot start; give agents a vault block");
    }
    return needs;
}

struct Reach {
    bool some{}, all{true};  // of the nodes that are not down, for `all`
};

Reach nodes_with(const state::StateView& view, const std::string& attribute) {
    Reach reach;
    for (const state::NodePtr& node : view.nodes()) {
        const bool has_it = std::ranges::find(node->attributes(), attribute,
                                              &schema::StringPair::key) != node->attributes().end();
        reach = {reach.some || has_it,
                 reach.all && (has_it || status_of(*node) == schema::NodeStatus::down)};
        if (reach.some && !reach.all) break;
    }
    return reach;
}

void require_attribute(schema::TaskGroup& group, const std::string& attribute) {
    const std::string target = "${attr." + attribute + "}";
    if (std::ranges::any_of(group.constraints(),
                            [&](const auto& one) { return one.l_target() == target; }))
        return;
    schema::Constraint& constraint = *group.add_constraints();
    constraint.set_l_target(target);
    constraint.set_operand("is_set");
}

Result<Draft> draft_remove_service(const RequestContext& context) {
    auto entry = entry_for(context);
    schema::ServiceRemoval& body = *entry->mutable_remove_service();
    body = context.request.remove_service();
    body.set_namespace_(namespace_of(context.request));
    return Draft{sealed(std::move(entry))};
}

}  // namespace

void require_external_servers(const state::StateView& view, schema::Job& job,
                              const std::set<std::string>& unchanged,
                              std::vector<std::string>& warnings) {
    std::map<std::string, Reach> reached;
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (const auto& [attribute, lack] : external_needs(group)) {
            const auto [known, is_new] = reached.try_emplace(attribute);
            if (is_new) known->second = nodes_with(view, attribute);
            if (!known->second.some) {
                warnings.push_back("group " + quoted(group.name()) + ": " + lack);
            } else if (!known->second.all || !unchanged.contains(group.name())) {
                require_attribute(group, attribute);
            }
        }
    }
}

std::span<const Write> service_writes() {
    static constexpr std::array table{
        Write{schema::Request::kRemoveService, NoView{}, draft_remove_service},
    };
    return table;
}

}  // namespace drover::server
