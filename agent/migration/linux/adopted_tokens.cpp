#include "agent/migration/adopted_tokens.hpp"

#include "agent/client/consul_vault/records.hpp"
#include "agent/client/task_dir/safe_path.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/consul_vault/task_tokens.hpp"
#include "engine/consul_vault/token_needs.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/services.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

using consul_vault::Product;
using consul_vault::Token;
using external::Json;

std::string AdoptedTokens::token_in(const client::TaskKey& key, const char* file) const {
    constexpr std::size_t token_bytes_max = 8192;
    const drivers::AllocDir directory{config_.alloc_dir(), key.allocation.text()};
    return clean_text(trimmed(read_safe_path({directory.task(key.task), file}).value_or("")),
                      token_bytes_max);
}

// Nomad stores no TTL. If Vault does not tell it, the first renewal does.
std::optional<Token> AdoptedTokens::vault_token(const client::TaskKey& key,
                                                const schema::Vault& block) {
    const auto cluster = clusters_.vault.find(block.cluster());
    const std::string secret = token_in(key, "private/vault_token");
    if (cluster == clusters_.vault.end() || secret.empty()) return std::nullopt;
    constexpr Duration assumed_ttl = std::chrono::minutes{10};
    Token token{Product::vault,
                block.cluster(),
                block.namespace_().empty() ? cluster->second.space : block.namespace_(),
                secret,
                assumed_ttl,
                io::wall_now() + assumed_ttl,
                true};
    if (is_vault_silent_) return token;
    const auto answer = external::send_and_wait(
        cluster->second.endpoint, {"GET", "/v1/auth/token/lookup-self", secret, token.space});
    is_vault_silent_ = answer.status == 0;
    if (!answer.ok()) return token;
    const Json& data = external::member(answer.json, "data");
    token.ttl = consul_vault::seconds_in(data, "creation_ttl");
    token.ends = io::wall_now() + consul_vault::seconds_in(data, "ttl");
    token.is_renewable = external::truth_in(data, "renewable");
    return token;
}

Result<void> AdoptedTokens::add_task(const client::StartTask& start) {
    const auto needs = consul_vault::token_needs_of(start, external::settings_of(clusters_));
    if (needs.is_empty()) return {};
    Json record =
        Json::Object{{"Allocation", start.key.allocation.text()}, {"Task", start.key.task}};
    if (const auto token = needs.vault ? vault_token(start.key, *needs.vault) : std::nullopt)
        record.set("Vault", token->json());
    if (needs.consul)
        record.set("Consul", Token{Product::consul, needs.consul->cluster, needs.consul->space,
                                   token_in(start.key, "secrets/consul_token")}
                                 .json());
    if (needs.mesh) {
        const auto group =
            start.job->group(start.allocation->task_group()).value_or(schema::TaskGroup{});
        const std::string cluster =
            schema::consul_cluster_of(*schema::mesh_service_of(group, *start.task), group, nullptr);
        record.set("Mesh", Token{Product::consul, cluster, group.consul().namespace_(),
                                 token_in(start.key, "secrets/si_token")}
                               .json());
    }
    return external::Records{config_.client_dir() + "/external/tasks"}.save(
        consul_vault::key_of_task(consul_vault::name_of_task(start.key)), record);
}

// Only the services of a task that has ended meanwhile depend on this. A running one announces its
// own.
Result<void> AdoptedTokens::add_services_of(const std::set<std::string>& allocations) const {
    constexpr std::string_view prefix = "_nomad-task-";
    const external::Records records{config_.client_dir() + "/external/services"};
    for (const auto& [name, cluster] : clusters_.consul) {
        const std::string space = cluster.space == "default" ? "" : cluster.space,
                          place = joined({name, space, ""}, {"\0", 1});
        const auto listed = external::send_and_wait(
            cluster.endpoint, {"GET", "/v1/agent/services", cluster.token, space});
        for (const auto& [id, service] : external::members_of(listed.json)) {
            const std::string allocation =
                id.starts_with(prefix) ? id.substr(prefix.size(), 36) : "";
            if (!allocations.contains(allocation) ||
                external::text_in(service, "Kind") == "connect-proxy")
                continue;
            const Json record = Json::Object{{"ID", id},
                                             {"Allocation", allocation},
                                             {"Token", Token{Product::consul, name, space}.json()}};
            if (auto saved = records.save(place + id, record); !saved) return saved;
        }
    }
    return {};
}

}  // namespace drover::agent
