// Authenticates the caller and signs the identity that it requests. See identity_endpoint.hpp.
#include "agent/server/keyring/identity_endpoint.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <utility>

#include "agent/config/consul_vault.hpp"
#include "agent/log/log.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "agent/server/keyring/identity_tokens.hpp"
#include "engine/base/duration.hpp"
#include "engine/control/keys/key_policy.hpp"
#include "engine/identity/workload.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::secrets {
namespace {

using schema::JsonValue;

constexpr schema::JsonLimits call_payload_limits{.depth = 2, .bytes = 4096};

tl::unexpected<Error> only_for_its_node() {
    return fail(
        Errc::permission_denied,
        "Permission denied: a node can request only its own identity and those of its workloads");
}

}  // namespace

identity::Defaults identity_defaults(const Config& config) {
    identity::Defaults defaults;
    if (!config.external) return defaults;
    for (const auto& [name, one] : config.external->vault)
        defaults.vault[name] = one.default_identity;
    for (const auto& [name, one] : config.external->consul) {
        defaults.consul_task[name] = one.task_identity;
        defaults.consul_service[name] = one.service_identity;
    }
    return defaults;
}

std::vector<std::string> IdentityEndpoint::names() {
    return {public_keys_call,   issuer_call,       workload_identity_call,
            node_identity_call, introduction_call, token_check_call};
}

identity::Issuer IdentityEndpoint::issuer() const {
    return {config_.region, config_.security.identity.oidc_issuer, io::wall_now(), random_id()};
}

Result<std::string> IdentityEndpoint::answer(const schema::Request& call) {
    const std::string& name = call.host_call().name();
    if (name == issuer_call) return issuer().url;
    if (name == token_check_call) return check_token(call).map([] { return std::string{}; });
    Result<JsonValue> claims;
    if (name != public_keys_call) claims = claims_for(call);
    if (!claims) return tl::unexpected{claims.error()};
    // Refresh first: a retired key must not sign for an allocation that was placed after its
    // retirement, because key garbage collection relies on that (control::KeyRotator).
    if (name == workload_identity_call) {
        if (const auto fresh = keyring_.refresh(schema::STALE); !fresh)
            return tl::unexpected{fresh.error()};
    }
    const auto keys = keyring_.with_active_key();
    if (!keys) return tl::unexpected{keys.error()};
    if (name != public_keys_call) return sign_claims(**keys, *claims);
    // Fail rather than return an incomplete key set, which a verifier would cache. The detailed
    // error names a file, and this call needs no token, so it is not returned.
    if (!(*keys)->active())
        return fail(Errc::overloaded,
                    "this server cannot use the active root key; ask another one");
    return schema::print_json(public_key_set(**keys));
}

// Without ACLs the engine ignores tokens, so the identity is verified here.
Result<void> IdentityEndpoint::check_token(const schema::Request& call) {
    const auto refuse = [] {
        return fail(Errc::permission_denied,
                    "Permission denied: this needs the identity of a running task");
    };
    schema::Request request;
    if (config_.security.acl.enabled) {
        request.mutable_query()->mutable_list_namespaces();  // any valid token may do this
        request.mutable_query()->set_per_page(1);
        return requests_.on_behalf(call, std::move(request)).map([](const auto&) {});
    }
    const std::string& token = call.authentication().token();
    auto verified = verify_identity(*keyring_.cached(), token, io::wall_now());
    if (!verified && verified.error().code == Errc::not_found) {
        const auto keys = keyring_.refresh();
        if (!keys) return tl::unexpected{keys.error()};
        verified = verify_identity(**keys, token, io::wall_now());
    }
    if (!verified || !verified->has_workload()) return refuse();
    request.mutable_query()->set_allocation(verified->workload().allocation_id());
    const auto found = requests_.as_server(std::move(request));
    if (!found && found.error().code != Errc::not_found) return tl::unexpected{found.error()};
    if (!found || is_terminal(client_status_of((*found)->allocation()))) return refuse();
    return {};
}

Result<JsonValue> IdentityEndpoint::claims_for(const schema::Request& call) {
    const std::string& name = call.host_call().name();
    Result<JsonValue> payload;
    if (name != node_identity_call)
        payload = schema::parse_json(call.host_call().payload(), call_payload_limits);
    if (!payload) return payload;
    if (name == introduction_call) {
        if (auto may = requests_.require(call, "node:write"); !may)
            return tl::unexpected{may.error()};
        return for_introduction(*payload);
    }
    const auto node = calling_node(call);
    if (!node) return tl::unexpected{node.error()};
    if (name == node_identity_call) return for_node(*node);
    return for_workload(*node, *payload);
}

// Authenticates the calling node. With ACLs the engine compares the node's secret and hides it.
// Without ACLs the engine does neither, so the secret is compared here.
Result<schema::Node> IdentityEndpoint::calling_node(const schema::Request& call) {
    const schema::Authentication& who = call.authentication();
    if (!Uuid::from_raw(who.node_id()) || who.node_secret().empty()) return only_for_its_node();
    schema::Request request;
    request.mutable_query()->set_node(who.node_id());
    const auto answer = requests_.on_behalf(call, std::move(request));
    if (!answer) return tl::unexpected{answer.error()};
    const std::string& stored = (*answer)->node().secret_id();
    const bool is_proven =
        config_.security.acl.enabled ||
        (stored.size() == who.node_secret().size() &&
         CRYPTO_memcmp(stored.data(), who.node_secret().data(), stored.size()) == 0);
    if (!is_proven) return only_for_its_node();
    return (*answer)->node();
}

Result<JsonValue> IdentityEndpoint::for_workload(const schema::Node& node,
                                                 const JsonValue& payload) {
    schema::Request request;
    request.mutable_query()->set_allocation(
        Uuid::from_text(text_member(payload, "Allocation")).value_or(Uuid{}).raw());
    const auto answer = requests_.as_server(std::move(request));
    if (!answer) return tl::unexpected{answer.error()};
    const schema::Allocation& allocation = (*answer)->allocation();
    if (allocation.node_id() != node.id()) return only_for_its_node();
    if (is_terminal(client_status_of(allocation)))
        return fail(Errc::permission_denied, "Permission denied: the allocation has ended");
    return identity::claims_for_workload(issuer(), identity_defaults(config_), node, allocation,
                                         payload);
}

Result<JsonValue> IdentityEndpoint::for_node(const schema::Node& node) {
    schema::Request request;
    request.mutable_query()->set_node_pool(node.node_pool());
    const auto answer = requests_.as_server(std::move(request));
    if (!answer && answer.error().code != Errc::not_found) return tl::unexpected{answer.error()};
    const schema::NodePool pool = answer ? (*answer)->node_pool() : schema::NodePool{};
    return identity::node_claims(issuer(), node, control::node_identity_ttl_in(pool));
}

Result<JsonValue> IdentityEndpoint::for_introduction(const JsonValue& payload) const {
    const IdentityBlock& rules = config_.security.identity;
    Duration ttl{integer_member(payload, "TTL").value_or(0)};
    if (ttl < Duration{}) return fail(Errc::invalid_argument, "TTL must not be negative");
    if (ttl == Duration{}) ttl = rules.introduction_ttl;
    if (ttl > rules.introduction_ttl_max) {
        log(LogLevel::warn, "server.identity",
            "an introduction token gets the max_identity_ttl of " +
                duration_text(rules.introduction_ttl_max) + " in place of " + duration_text(ttl));
    }
    schema::Vouched::Introduction allowed;
    allowed.set_node_name(text_member(payload, "NodeName"));
    allowed.set_node_pool(text_member(payload, "NodePool"));
    if (allowed.node_pool().empty()) allowed.set_node_pool("default");
    // The TTL is at least 1 ns, because a token with a TTL of 0 would never expire.
    return identity::introduction_claims(
        issuer(), allowed, std::max(std::min(ttl, rules.introduction_ttl_max), Duration{1}));
}

}  // namespace drover::agent::secrets
