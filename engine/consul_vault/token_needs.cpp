#include "engine/consul_vault/token_needs.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/template_calls.hpp"

namespace drover::consul_vault {
namespace {

std::optional<ConsulUse> consul_use_of(const client::StartTask& start, const Settings& settings) {
    if (settings.consul.empty()) return std::nullopt;
    const schema::Task& task = *start.task;
    const auto group =
        start.job->group(start.allocation->task_group()).value_or(schema::TaskGroup{});
    const auto found = settings.consul.find(schema::consul_cluster_of({}, group, &task));
    if (found == settings.consul.end()) return std::nullopt;
    const bool is_declared = std::ranges::count(task.identities(), "consul_" + found->first,
                                                &schema::WorkloadIdentity::name) != 0;
    const bool is_needed = task.has_consul() || group.has_consul() || is_declared ||
                           std::ranges::any_of(task.templates(), schema::calls_consul);
    const auto is_file = [](const schema::Template& one) { return !one.source_path().empty(); };
    if (!is_needed && std::ranges::none_of(task.templates(), is_file)) return std::nullopt;
    std::string space = task.consul().namespace_();
    if (space.empty()) space = group.consul().namespace_();
    if (space.empty()) space = start.job->head().consul_namespace();
    if (space.empty()) space = found->second.space;
    if (space == "default") space.clear();
    return ConsulUse{found->first, std::move(space), is_declared, {}, !is_needed};
}

// The proxies of a group share its network, and those on the host let the kernel choose a port.
std::optional<MeshUse> mesh_use_of(const client::StartTask& start, const Settings& settings) {
    if (start.task->kind().empty() || settings.consul.empty()) return std::nullopt;
    const auto group =
        start.job->group(start.allocation->task_group()).value_or(schema::TaskGroup{});
    const schema::Service* const service = schema::mesh_service_of(group, *start.task);
    if (service == nullptr) return std::nullopt;
    const bool is_on_host = schema::is_on_host_network(group);
    const auto index = std::ranges::find(group.tasks(), start.key.task, &schema::Task::name) -
                       group.tasks().begin();
    const auto port = [&](int first) { return std::to_string(is_on_host ? 0 : first + index); };
    MeshUse use{schema::mesh_role(service->connect()), service->name(), is_on_host,
                "127.0.0.2:" + port(19000), "127.0.0.1:" + port(19100)};
    // The agent's own variable of that name does not count, which raw_exec passes on to its tasks.
    constexpr const char* variable = "CONSUL_GRPC_ADDR";
    if (std::ranges::count(start.task->env(), variable, &schema::StringPair::key) == 0) return use;
    for (const auto& [name, value] : start.environment) {
        if (name == variable) use.grpc_address = value;
    }
    return use;
}

}  // namespace

schema::Vault vault_block_of(const schema::Task& task) {
    schema::Vault block = task.vault();
    if (task.has_vault() && block.cluster().empty()) block.set_cluster("default");
    return block;
}

std::optional<std::string> missing_cluster(const TokenNeeds& needs, const Settings& settings) {
    if (!needs.vault || settings.vault.contains(needs.vault->cluster())) return std::nullopt;
    const std::string& name = needs.vault->cluster();
    return "this node has no vault cluster " + drover::quoted(name) +
           ": give its agent a vault block with enabled = true, or constrain the job to nodes "
           "with ${attr." +
           schema::cluster_attribute("vault", name) + "}";
}

TokenNeeds token_needs_of(const client::StartTask& start, const Settings& settings) {
    TokenNeeds needs{.consul = consul_use_of(start, settings),
                     .mesh = mesh_use_of(start, settings)};
    if (!start.task->has_vault()) return needs;
    schema::Vault& block = needs.vault.emplace(vault_block_of(*start.task));
    if (block.namespace_().empty()) block.set_namespace_(start.job->head().vault_namespace());
    return needs;
}

}  // namespace drover::consul_vault
