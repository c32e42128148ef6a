// Node pools and namespaces: what they may be called, and what a namespace lets its jobs use. See
// draft.hpp. Whether one is in use is decided where its removal is applied.
#include <algorithm>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/jobspec/consul_vault/clusters.hpp"
#include "engine/scheduler/placement/namespace_rules.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::server {
namespace {

constexpr std::size_t name_max = 128;
constexpr std::size_t description_max = 256;

bool is_name(const std::string& name, std::string_view besides) {
    return !name.empty() && name.size() <= name_max && std::ranges::all_of(name, [&](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               besides.find(c) != std::string_view::npos;
    });
}

Result<void> check_description(const std::string& description) {
    if (description.size() <= description_max) return {};
    return fail(Errc::invalid_argument, "description has " + std::to_string(description.size()) +
                                            " bytes; 256 are allowed");
}

// Nomad's clients send one of these for a pool that asks for nothing. They are not stored, so that
// such a pool needs no feature level 3.
bool is_usual_identity_ttl(const std::string& told) {
    const auto ttl = parse_duration(told);
    return told.empty() || (ttl && (ttl->count() == 0 || *ttl == std::chrono::hours{24}));
}

Result<void> check_identity_ttl(const std::string& told) {
    const Duration ttl = parse_duration(told).value_or(Duration{});
    if (is_usual_identity_ttl(told) ||
        (ttl >= std::chrono::seconds{1} && ttl <= std::chrono::hours{8760}))
        return {};
    return fail(Errc::invalid_argument, "node_identity_ttl " + quoted(told) +
                                            ": write a time from 1s to 8760h, or leave it out "
                                            "for 24h");
}

Result<void> check_pool(const schema::NodePool& pool) {
    if (state::is_built_in_pool(pool.name())) {
        return fail(Errc::invalid_argument,
                    "node pool " + quoted(pool.name()) +
                        " is built in and cannot be changed; make one of another name");
    }
    if (auto checked = check_pool_name(pool.name()); !checked) return checked;
    const std::string& algorithm = pool.scheduler_configuration().scheduler_algorithm();
    if (!algorithm.empty() && algorithm != "binpack" && algorithm != "spread") {
        return fail(Errc::invalid_argument,
                    "invalid scheduler algorithm: " + quoted(algorithm) +
                        "; write binpack or spread, or leave it out for the cluster's");
    }
    if (auto checked = check_identity_ttl(pool.node_identity_ttl()); !checked) return checked;
    return check_description(pool.description());
}

template <class List>
bool contains(const List& list, const std::string& one) {
    return std::find(list.begin(), list.end(), one) != list.end();
}

// A list of what is enabled leaves out everything else.
template <class List>
bool is_allowed(const std::string& one, const List& enabled, const List& disabled) {
    return !contains(disabled, one) && (enabled.empty() || contains(enabled, one));
}

tl::unexpected<Error> not_allowed(const schema::Job& job, const std::string& where,
                                  const std::string& what) {
    return fail(Errc::invalid_argument, where + " uses " + what + ", which namespace " +
                                            quoted(job.namespace_()) +
                                            " does not allow; `drover namespace status` shows what "
                                            "it does");
}

// `kind` is "node pool", "Vault cluster" or "Consul cluster".
template <class Rules>
Result<void> check_rules(const Rules& rules, const std::string& kind) {
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument, "invalid " + kind + " configuration: " + why);
    };
    const std::string fallback = scheduler::default_of(rules);
    if (!rules.denied().empty() && (rules.allows_only_default() || !rules.allowed().empty()))
        return refuse("allowed and denied exclude each other; keep one of them");
    for (const std::string& pattern : rules.denied().empty() ? rules.allowed() : rules.denied()) {
        if (!is_name(pattern, "-_*"))
            return refuse(quoted(pattern) + " must have 1 to 128 letters, digits, -, _ and *");
    }
    if (contains(rules.denied(), fallback))
        return refuse("the default " + kind.substr(kind.find(' ') + 1) + " " + quoted(fallback) +
                      " is denied; choose another");
    if (is_name(fallback, "-_")) return {};
    return fail(Errc::invalid_argument, "invalid " + kind + " name " + quoted(fallback) +
                                            ": write 1 to 128 letters, digits, - and _");
}

Result<void> check_clusters(const schema::Job& job, const schema::NamespaceClusters& rules,
                            const std::string& kind,
                            std::set<std::string> (*clusters_of)(const schema::Job&)) {
    if (rules.ByteSizeLong() == 0) return {};
    for (const std::string& name : clusters_of(job)) {
        if (!scheduler::allows(rules, name))
            return not_allowed(job, "job " + quoted(job.id()), kind + " " + quoted(name));
    }
    return {};
}

}  // namespace

Result<void> check_pool_name(const std::string& name) {
    if (is_name(name, "-_")) return {};
    return fail(Errc::invalid_argument, "invalid node pool name " + quoted(name) +
                                            ": write 1 to 128 letters, digits, - and _");
}

Result<void> check_name_and_description(const char* kind, const std::string& name,
                                        const std::string& description) {
    if (is_name(name, "-")) return check_description(description);
    // Nomad's clients look for these words, up to the full stop.
    return fail(Errc::invalid_argument, std::string{"Invalid "} + kind + ": invalid name " +
                                            quoted(name) +
                                            ". Write 1 to 128 letters, digits and -");
}

std::string default_pool(const state::StateView& view, const std::string& namespace_) {
    const state::NamespacePtr space = view.find<state::Namespaces>(namespace_);
    return space ? scheduler::default_of(space->node_pool_configuration())
                 : std::string{state::default_name};
}

void use_default_clusters(const state::StateView& view, const std::string& namespace_,
                          schema::Job& job) {
    if (const state::NamespacePtr space = view.find<state::Namespaces>(namespace_))
        jobspec::use_default_clusters(job, space->vault_configuration().default_(),
                                      space->consul_configuration().default_());
}

Result<void> check_namespace_rules(const state::StateView& view, const schema::Job& job) {
    const state::NamespacePtr space = view.find<state::Namespaces>(job.namespace_());
    if (!space) return {};
    const std::string pool = job.node_pool().empty() ? "default" : job.node_pool();
    if (!scheduler::allows_pool(space->node_pool_configuration(), pool))
        return not_allowed(job, "job " + quoted(job.id()), "node pool " + quoted(pool));
    return check_clusters(job, space->vault_configuration(), "Vault cluster",
                          jobspec::vault_clusters_of)
        .and_then([&] {
            return check_clusters(job, space->consul_configuration(), "Consul cluster",
                                  jobspec::consul_clusters_of);
        });
}

Result<void> check_capabilities(const state::StateView& view, const schema::Job& job) {
    if (auto allowed = check_namespace_rules(view, job); !allowed) return allowed;
    const state::NamespacePtr space = state::find_namespace(view.tables(), job.namespace_());
    if (!space || !space->has_capabilities()) return {};
    const schema::NamespaceCapabilities& may = space->capabilities();
    for (const schema::TaskGroup& group : job.task_groups()) {
        const std::string of_group = "group " + quoted(group.name());
        for (const schema::NetworkResource& network : group.networks()) {
            if (is_allowed(network.mode(), may.enabled_network_modes(),
                           may.disabled_network_modes())) {
                continue;
            }
            return not_allowed(job, of_group, "network mode " + quoted(network.mode()));
        }
        for (const schema::Task& task : group.tasks()) {
            if (is_allowed(task.driver(), may.enabled_task_drivers(),
                           may.disabled_task_drivers())) {
                continue;
            }
            return not_allowed(job, "task " + quoted(task.name()) + " of " + of_group,
                               "driver " + quoted(task.driver()));
        }
    }
    return {};
}

namespace {

Result<Draft> draft_upsert_node_pool(const RequestContext& context) {
    const schema::NodePool& pool = context.request.upsert_node_pool();
    if (auto checked = check_pool(pool); !checked) return tl::unexpected{checked.error()};
    auto entry = entry_for(context);
    *entry->mutable_change_node_pool()->mutable_pool() = pool;
    if (is_usual_identity_ttl(pool.node_identity_ttl()))
        entry->mutable_change_node_pool()->mutable_pool()->clear_node_identity_ttl();
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_delete_node_pool(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_change_node_pool()->set_remove(context.request.delete_node_pool());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_upsert_namespace(const RequestContext& context) {
    const schema::Namespace& wanted = context.request.upsert_namespace();
    const auto checked =
        check_name_and_description("namespace", wanted.name(), wanted.description())
            .and_then([&] { return check_rules(wanted.node_pool_configuration(), "node pool"); })
            .and_then([&] { return check_rules(wanted.vault_configuration(), "Vault cluster"); })
            .and_then([&] { return check_rules(wanted.consul_configuration(), "Consul cluster"); });
    if (!checked) return tl::unexpected{checked.error()};
    auto entry = entry_for(context);
    schema::Namespace& stored = *entry->mutable_change_namespace()->mutable_namespace_() = wanted;
    if (wanted.node_pool_configuration().ByteSizeLong() == 0)
        stored.clear_node_pool_configuration();
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_delete_namespace(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_change_namespace()->set_remove(context.request.delete_namespace());
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> name_writes() {
    static constexpr std::array table{
        Write{schema::Request::kUpsertNodePool, NoView{}, draft_upsert_node_pool},
        Write{schema::Request::kDeleteNodePool, NoView{}, draft_delete_node_pool},
        Write{schema::Request::kUpsertNamespace, NoView{}, draft_upsert_namespace},
        Write{schema::Request::kDeleteNamespace, NoView{}, draft_delete_namespace},
    };
    return table;
}

}  // namespace drover::server
