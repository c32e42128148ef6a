// Builds the claims of Consul and Vault identities. See workload.hpp.
#include "engine/identity/workload.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/client/client.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/task/environment.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/objects/services.hpp"

namespace drover::identity {
namespace {

using schema::JsonValue;

DefaultIdentity default_of(const std::map<std::string, DefaultIdentity>& all,
                           const std::string& cluster) {
    const auto found = all.find(cluster);
    return found == all.end() ? DefaultIdentity{} : found->second;
}

class WorkloadClaims {
public:
    WorkloadClaims(const Issuer& issuer, const Defaults& configured, const schema::Node& node,
                   const schema::Allocation& allocation, const schema::TaskGroup& group,
                   const schema::Task* task)
        : issuer_{issuer},
          configured_{configured},
          node_{node},
          allocation_{allocation},
          group_{group},
          task_{task} {}

    [[nodiscard]] Result<JsonValue> for_task(const std::string& identity) const {
        const std::string consul = schema::consul_cluster_of({}, group_, task_);
        const schema::Vault& vault = task_->vault();
        const std::string cluster = vault.cluster().empty() ? "default" : vault.cluster();
        const bool is_for_vault = task_->has_vault() && identity == "vault_" + cluster;
        DefaultIdentity defaults;
        if (is_for_vault) {
            defaults = default_of(configured_.vault, cluster);
            if (defaults.audience.empty()) defaults = {{"vault.io"}, std::chrono::hours{1}};
        } else if (identity == "consul_" + consul) {
            defaults = default_of(configured_.consul_task, consul);
        }
        auto claims = workload_claims(issuer_, allocation_, task_->name(), identity);
        if (!claims && defaults.audience.empty()) return claims;
        if (!claims) {
            claims =
                claims_of_block(issuer_, allocation_, task_->name(), block_of(identity, defaults));
            claims->set("nomad_task", task_->name());
        }
        if (is_for_vault && !vault.role().empty()) claims->set("vault_role", vault.role());
        if (is_for_vault && !vault.namespace_().empty())
            claims->set("vault_namespace", vault.namespace_());
        if (identity == "consul_" + consul) add_consul_namespace(*claims);
        add_extra_claims(defaults, *claims);
        return claims;
    }

    // The node sends the service's registered name, so the server interpolates the names in the job
    // before it compares them.
    [[nodiscard]] Result<JsonValue> for_service(const std::string& name,
                                                const std::string& port) const {
        const auto assignment =
            client::Assignment::check(std::make_shared<const schema::Allocation>(allocation_));
        if (!assignment) return tl::unexpected{assignment.error()};
        client::Config config;
        config.node = std::make_shared<const schema::Node>(node_);
        config.region = issuer_.region;
        const client::Interpolation variables =
            task_ ? client::task_environment(config, *assignment, task_->name()).interpolation
                  : client::group_interpolation(config, *assignment);
        for (const schema::Service& service : task_ ? task_->services() : group_.services()) {
            if (service.provider() == "nomad" || variables.text(service.name()) != name ||
                variables.text(service.port_label()) != port)
                continue;
            const std::string cluster = schema::consul_cluster_of(service, group_, task_);
            const DefaultIdentity defaults = default_of(configured_.consul_service, cluster);
            if (!service.has_identity() && defaults.audience.empty()) break;
            schema::WorkloadIdentity block =
                service.has_identity() ? service.identity() : block_of("", defaults);
            const std::string& owner = task_ ? task_->name() : service.task_name();
            block.set_name("consul-service_" + (owner.empty() ? "" : owner + '-') + service.name() +
                           '-' + service.port_label());
            JsonValue claims = claims_of_block(issuer_, allocation_, name, block);
            claims.set("nomad_service", name);
            add_consul_namespace(claims);
            add_extra_claims(defaults, claims);
            return claims;
        }
        return fail(Errc::not_found, "service " + drover::quoted(name) + " has no identity");
    }

private:
    static schema::WorkloadIdentity block_of(const std::string& name,
                                             const DefaultIdentity& defaults) {
        schema::WorkloadIdentity block;
        block.set_name(name);
        for (const std::string& one : defaults.audience) block.add_audience(one);
        block.set_ttl(defaults.ttl.count());
        return block;
    }

    void add_consul_namespace(JsonValue& claims) const {
        std::string space = task_ ? task_->consul().namespace_() : "";
        if (space.empty()) space = group_.consul().namespace_();
        if (!space.empty()) claims.set("consul_namespace", space);
    }

    // Expands placeholders in one pass, so a value that looks like a placeholder is not expanded.
    [[nodiscard]] std::string expand_placeholders(std::string_view text) const {
        const schema::Job& job = allocation_.job();
        const schema::Vault vault = task_ ? task_->vault() : schema::Vault{};
        const auto id = [](const std::string& raw) {
            return Uuid::from_raw(raw).value_or(Uuid{}).text();
        };
        const std::map<std::string_view, std::string> variables{
            {"${job.region}", issuer_.region},
            {"${job.namespace}", job.namespace_()},
            {"${job.id}", job.parent_id().empty() ? job.id() : job.parent_id()},
            {"${job.node_pool}", job.node_pool()},
            {"${group.name}", group_.name()},
            {"${alloc.id}", id(allocation_.id())},
            {"${task.name}", task_ ? task_->name() : ""},
            {"${node.id}", id(node_.id())},
            {"${node.datacenter}", node_.datacenter()},
            {"${node.pool}", node_.node_pool()},
            {"${node.class}", node_.node_class()},
            {"${vault.cluster}", vault.cluster()},
            {"${vault.namespace}", vault.namespace_()},
            {"${vault.role}", vault.role()}};
        std::string result;
        while (!text.empty()) {
            const auto found = std::ranges::find_if(
                variables, [&](const auto& one) { return text.starts_with(one.first); });
            result +=
                found == variables.end() ? text.substr(0, 1) : std::string_view{found->second};
            text.remove_prefix(found == variables.end() ? 1 : found->first.size());
        }
        return result;
    }

    void add_extra_claims(const DefaultIdentity& defaults, JsonValue& claims) const {
        JsonValue::Object extra;
        for (const auto& [name, text] : defaults.extra_claims)
            extra.emplace_back(name, expand_placeholders(text));
        if (!extra.empty()) claims.set("extra_claims", std::move(extra));
    }

    const Issuer& issuer_;
    const Defaults& configured_;
    const schema::Node& node_;
    const schema::Allocation& allocation_;
    const schema::TaskGroup& group_;
    const schema::Task* task_;  // null for a group-level service
};

}  // namespace

Result<JsonValue> claims_for_workload(const Issuer& issuer, const Defaults& defaults,
                                      const schema::Node& node,
                                      const schema::Allocation& allocation,
                                      const JsonValue& payload) {
    const std::string task_name = text_member(payload, "Task");
    const std::string identity = text_member(payload, "Identity");
    const std::string service = text_member(payload, "Service");
    for (const schema::TaskGroup& group : allocation.job().task_groups()) {
        if (group.name() != allocation.task_group()) continue;
        const auto found = std::ranges::find(group.tasks(), task_name, &schema::Task::name);
        const schema::Task* const task = found == group.tasks().end() ? nullptr : &*found;
        const WorkloadClaims claims{issuer, defaults, node, allocation, group, task};
        if (!service.empty()) return claims.for_service(service, text_member(payload, "Port"));
        if (task != nullptr) return claims.for_task(identity);
    }
    return workload_claims(issuer, allocation, task_name, identity);
}

}  // namespace drover::identity
