#include "sim/model/access/caller.hpp"

#include <algorithm>

#include "sim/model/access/rights.hpp"

namespace drover::sim::model::access {
namespace {

void give_policy(Caller& caller, const std::string& name, const Store& store) {
    const auto* const policy = store.find<schema::AclPolicy>("acl_policies", name);
    if (policy != nullptr && caller.policies.insert(name).second)
        add_rules(policy->rules(), caller.rules);
}

Caller holder_of(const schema::AclToken& token, const Store& store, WallTime now) {
    if (token.has_expiration_time() && now.value() >= token.expiration_time())
        return {.denial = "Permission denied (ACL token expired)"};
    if (token.type() == "management") return {Caller::Kind::management, id_of(token)};
    Caller caller{Caller::Kind::client, id_of(token)};
    for (const std::string& name : token.policies()) give_policy(caller, name, store);
    for (const schema::AclRoleLink& link : token.roles()) {
        const auto* const role = store.find<schema::AclRole>("acl_roles", uuid_text(link.id()));
        if (role == nullptr) continue;
        caller.roles.insert(id_of(*role));
        for (const auto& policy : role->policies()) give_policy(caller, policy.name(), store);
    }
    return caller;
}

// Dispatched and periodic jobs act as their parent.
std::string acting_job(const schema::Allocation& allocation, const Store& store) {
    const auto* const job =
        store.find<schema::Job>("allocation_jobs", allocation.job_id(), allocation.namespace_());
    return job != nullptr && !job->parent_id().empty() ? job->parent_id() : allocation.job_id();
}

Caller task_of(const schema::Vouched::Workload& identity, const Store& store) {
    const auto* const allocation =
        store.find<schema::Allocation>("allocations", uuid_text(identity.allocation_id()));
    if (allocation == nullptr || has_word("complete failed lost", allocation->client_status()))
        return {};
    const std::string job = acting_job(*allocation, store);
    const auto covers = [](const auto& label, const auto& own) {
        return label.empty() || label == own;
    };
    Caller caller{Caller::Kind::task};
    for (const Row& policy : store.rows("acl_policies")) {
        const schema::JobAcl& to = policy.as<schema::AclPolicy>().job_acl();
        if (to.namespace_() == allocation->namespace_() && covers(to.job_id(), job) &&
            covers(to.group(), allocation->task_group()) && covers(to.task(), identity.task()))
            give_policy(caller, policy.id, store);
    }
    std::string path = "nomad";
    for (const std::string& part :
         {std::string{"jobs"}, job, allocation->task_group(), identity.task()}) {
        path += "/" + part;
        caller.rules.try_emplace({"variables", allocation->namespace_(), path}, "read");
    }
    return caller;
}

Caller node_of(const schema::Authentication& credential, const Store& store) {
    const bool is_signed = !credential.vouched().node_id().empty();
    const std::string id =
        uuid_text(is_signed ? credential.vouched().node_id() : credential.node_id());
    const auto* const node = store.find<schema::Node>("nodes", id);
    // A new node chooses its secret when it registers.
    const bool is_valid = is_signed
                              ? node != nullptr
                              : node == nullptr || node->secret_id() == credential.node_secret();
    return is_valid ? Caller{Caller::Kind::node, id} : Caller{};
}

}  // namespace

bool Caller::may(const RuleName& object, std::string_view capability) const {
    if (object.block == "variables" && denies(rule_for(rules, {"namespace", object.label, ""})))
        return false;
    return is_unlimited() || grants(object.block, rule_for(rules, object), capability);
}

bool Caller::may_in(const std::string& space, std::string_view capability) const {
    return may({"namespace", space, ""}, capability);
}

bool Caller::may_somewhere(std::string_view capability) const {
    return is_unlimited() || std::ranges::any_of(rules, [&](const auto& rule) {
               return rule.first.block == "namespace" &&
                      grants("namespace", rule.second, capability);
           });
}

bool Caller::may_anything_in(const std::string& space) const {
    const std::string_view rule = rule_for(rules, {"namespace", space, ""});
    return is_unlimited() || (!rule.empty() && !denies(rule));
}

bool Caller::has_level(const std::string& block, const std::string& level) const {
    return may({block, "", ""}, "policy=" + level);
}

bool Caller::may_read_services(const std::string& space) const {
    return kind == Kind::task ? !denies(rule_for(rules, {"namespace", space, ""}))
                              : may_in(space, "read-job");
}

Caller identify(const schema::Authentication& credential, const Store& store, WallTime now) {
    const schema::Vouched& vouched = credential.vouched();
    if (vouched.server()) return {Caller::Kind::server};
    if (vouched.has_workload()) return task_of(vouched.workload(), store);
    if (!vouched.node_id().empty() || !credential.node_id().empty())
        return node_of(credential, store);
    if (credential.token().empty()) {
        Caller caller{Caller::Kind::anonymous};
        give_policy(caller, "anonymous", store);
        return caller;
    }
    for (const Row& row : store.rows("acl_tokens")) {
        const auto& token = row.as<schema::AclToken>();
        if (token.secret_id() == credential.token()) return holder_of(token, store, now);
    }
    return {.denial = "ACL token not found"};
}

}  // namespace drover::sim::model::access
