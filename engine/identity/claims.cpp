#include "engine/identity/claims.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/schema/json/json_members.hpp"

namespace drover::identity {
namespace {

using schema::JsonValue;

constexpr const char* own_audience = "nomadproject.io";
constexpr const char* introduction_subject = "node-introduction:";

std::int64_t unix_seconds(WallTime time) { return time.value() / 1'000'000'000; }

JsonValue common_claims(const Issuer& issuer, const std::string& subject, JsonValue audience,
                        Duration ttl) {
    JsonValue claims{JsonValue::Object{}};
    const std::int64_t now = unix_seconds(issuer.now);
    if (!issuer.url.empty()) claims.set("iss", issuer.url);
    claims.set("sub", subject);
    if (!audience.is_null()) claims.set("aud", std::move(audience));
    claims.set("iat", now);
    claims.set("nbf", now);
    const std::int64_t seconds = std::chrono::ceil<std::chrono::seconds>(ttl).count();
    if (seconds > 0) claims.set("exp", now + seconds);
    claims.set("jti", issuer.token_id.text());
    return claims;
}

JsonValue audience_of(const schema::WorkloadIdentity& identity) {
    if (identity.audience().empty()) return {};
    if (identity.audience_size() == 1) return identity.audience(0);
    JsonValue::Array all;
    for (const std::string& one : identity.audience()) all.emplace_back(one);
    return all;
}

const schema::WorkloadIdentity* find_identity(const schema::Allocation& allocation,
                                              const std::string& task_name,
                                              const std::string& name) {
    for (const schema::TaskGroup& group : allocation.job().task_groups()) {
        if (group.name() != allocation.task_group()) continue;
        for (const schema::Task& task : group.tasks()) {
            if (task.name() != task_name) continue;
            if (name == "default") return &task.identity();
            for (const schema::WorkloadIdentity& identity : task.identities()) {
                if (identity.name() == name) return &identity;
            }
        }
    }
    return nullptr;
}

bool is_meant_for_cluster(const JsonValue& claims) {
    const JsonValue own{own_audience};
    const JsonValue* const audience = claims.find("aud");
    if (audience == nullptr) return false;
    if (const auto* const all = audience->array()) return std::ranges::count(*all, own) != 0;
    return *audience == own;
}

tl::unexpected<Error> reject_identity(const std::string& why) {
    return fail(Errc::permission_denied, "the identity token " + why);
}

Result<schema::Vouched> vouch_for_claims(const JsonValue& claims) {
    schema::Vouched vouched;
    if (const auto allocation = Uuid::from_text(text_member(claims, "nomad_allocation_id"))) {
        vouched.mutable_workload()->set_allocation_id(allocation->raw());
        vouched.mutable_workload()->set_task(text_member(claims, "nomad_task"));
    } else if (text_member(claims, "sub").starts_with(introduction_subject)) {
        vouched.mutable_introduction()->set_node_name(text_member(claims, "nomad_node_name"));
        vouched.mutable_introduction()->set_node_pool(text_member(claims, "nomad_node_pool"));
    } else if (const auto node = Uuid::from_text(text_member(claims, "nomad_node_id"))) {
        vouched.set_node_id(node->raw());
    } else {
        return reject_identity("names no workload and no node");
    }
    return vouched;
}

}  // namespace

Result<JsonValue> workload_claims(const Issuer& issuer, const schema::Allocation& allocation,
                                  const std::string& task, const std::string& identity) {
    const schema::WorkloadIdentity* const block = find_identity(allocation, task, identity);
    if (block == nullptr) {
        return fail(Errc::not_found, "task " + drover::quoted(task) + " has no identity " +
                                         drover::quoted(identity));
    }
    JsonValue claims = claims_of_block(issuer, allocation, task, *block);
    claims.set("nomad_task", task);
    return claims;
}

JsonValue claims_of_block(const Issuer& issuer, const schema::Allocation& allocation,
                          const std::string& workload, const schema::WorkloadIdentity& block) {
    const schema::Job& job = allocation.job();
    const std::string& job_id = job.parent_id().empty() ? job.id() : job.parent_id();
    const std::string name = block.name().empty() ? "default" : block.name();
    JsonValue claims = common_claims(issuer,
                                     issuer.region + ':' + job.namespace_() + ':' + job_id + ':' +
                                         allocation.task_group() + ':' + workload + ':' + name,
                                     audience_of(block), Duration{block.ttl()});
    claims.set("nomad_namespace", job.namespace_());
    claims.set("nomad_job_id", job_id);
    claims.set("nomad_allocation_id", Uuid::from_raw(allocation.id()).value_or(Uuid{}).text());
    return claims;
}

JsonValue introduction_claims(const Issuer& issuer, const schema::Vouched::Introduction& allowed,
                              Duration ttl) {
    JsonValue claims =
        common_claims(issuer,
                      introduction_subject + issuer.region + ':' + allowed.node_pool() + ':' +
                          allowed.node_name() + ":default",
                      own_audience, ttl);
    claims.set("nomad_node_pool", allowed.node_pool());
    claims.set("nomad_node_name", allowed.node_name());
    return claims;
}

JsonValue node_claims(const Issuer& issuer, const schema::Node& node, Duration ttl) {
    const std::string id = Uuid::from_raw(node.id()).value_or(Uuid{}).text();
    JsonValue claims = common_claims(
        issuer, "node:" + issuer.region + ':' + node.node_pool() + ':' + id + ":default",
        own_audience, ttl);
    claims.set("nomad_node_id", id);
    claims.set("nomad_node_pool", node.node_pool());
    claims.set("nomad_node_datacenter", node.datacenter());
    if (!node.node_class().empty()) claims.set("nomad_node_class", node.node_class());
    return claims;
}

// `nbf` is not checked. It is always the time of signing, so only a wrong clock puts it in the
// future, and a token in a task's environment could not be replaced.
Result<schema::Vouched> vouch_for(const JsonValue& claims, WallTime now) {
    const std::int64_t second = unix_seconds(now);
    if (const auto end = integer_member(claims, "exp"); end && *end <= second)
        return reject_identity("has expired");
    if (!is_meant_for_cluster(claims))
        return reject_identity("does not have the audience nomadproject.io");
    return vouch_for_claims(claims);
}

}  // namespace drover::identity
