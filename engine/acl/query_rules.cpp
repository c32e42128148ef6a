// What each read needs. Lists are then cut down to what the caller may see (state::AclFilter).
#include <algorithm>
#include <array>

#include "engine/acl/policy/limits.hpp"
#include "engine/acl/policy/vocabulary.hpp"
#include "engine/acl/rules.hpp"
#include "engine/base/quoted.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::acl {
namespace {

using Query = schema::Query;

Lack for_check(const Case& asked, const schema::AccessCheck& check) {
    const std::string& need = check.need();
    if (need == "known") return asked.known_caller();
    for (const auto& [word, scope] :
         {std::pair{"agent", Scope::agent}, std::pair{"node", Scope::node},
          std::pair{"operator", Scope::operator_}, std::pair{"plugin", Scope::plugin}}) {
        if (need == std::string{word} + ":read") return asked.reading(scope);
        if (need == std::string{word} + ":write") return asked.writing(scope);
    }
    if (const auto capability = capability_called<NamespaceCapability>(need)) {
        return check.allocation_id().empty()
                   ? asked.here(*capability)
                   : asked.of_allocation(check.allocation_id(), *capability);
    }
    const auto capability = capability_called<OperatorCapability>(need);
    return capability ? asked.as_operator(*capability) : Case::management();
}

// An agent asks this before it reads a body, which may name the namespace.
Lack for_one_of(const Case& asked, const schema::AccessCheck& check) {
    Lack lack;
    for (const std::string& need : check.one_of()) {
        const auto capability = capability_called<NamespaceCapability>(need);
        schema::AccessCheck single;
        single.set_need(need);
        lack = capability ? asked.for_list(*capability) : for_check(asked, single);
        if (lack.empty()) break;
    }
    return lack;
}

Lack for_policy(const Case& asked, const std::string& name) {
    const bool is_public = name == anonymous_policy && asked.known_caller().empty();
    const bool has_it = std::ranges::binary_search(asked.caller.policies, name);
    return is_public || has_it ? Lack{} : "a token with this policy, or a management token";
}

Lack for_role(const Case& asked, const state::AclRoles::Pointer& role) {
    const auto& own = asked.caller.roles;
    const bool has_it = role && std::ranges::find(own, state::to_uuid(role->id())) != own.end();
    return has_it ? Lack{} : "a token with this role, or a management token";
}

Lack for_token(const Case& asked, const std::string& accessor) {
    const bool is_own =
        asked.caller.kind == Caller::Kind::token && asked.caller.id == state::to_uuid(accessor);
    return is_own ? Lack{} : Case::management();
}

Lack for_namespace(const Case& asked, const std::string& name) {
    if (asked.caller.permissions->allows_anything_in(name)) return {};
    return "any capability in namespace " + quoted(name);
}

Lack for_pool_nodes(const Case& asked, const std::string& pool) {
    Lack lack = asked.of_pool(pool, NodePoolCapability::read);
    return lack.empty() ? asked.reading(Scope::node) : lack;
}

// A search of several contexts leaves out what the caller may not see.
Lack for_search(const Case& asked, const schema::FuzzySearch& search) {
    constexpr std::array of_jobs{"jobs", "allocs", "evals", "deployment"};
    const std::string only = search.contexts_size() == 1 ? search.contexts(0) : "";
    if (only == "nodes") return asked.reading(Scope::node);
    if (std::ranges::count(of_jobs, only) != 0)
        return asked.for_list(NamespaceCapability::read_job);
    return asked.known_caller();
}

// Each event is then shown to those who may see its object.
Lack for_topic(const Case& asked, const std::string& topic) {
    constexpr std::array of_jobs{"Job",        "Evaluation", "Allocation",
                                 "Deployment", "Service",    "CSIPlugin"};
    if (std::ranges::count(of_jobs, topic) != 0)
        return asked.for_list(NamespaceCapability::read_job);
    if (topic == "HostVolume") return asked.for_list(NamespaceCapability::host_volume_read);
    if (topic == "CSIVolume") return asked.for_list(NamespaceCapability::csi_read_volume);
    if (topic == "Node") return asked.reading(Scope::node);
    if (topic == "Operator") return asked.reading(Scope::operator_);
    if (topic == "Variable" || topic == "NodePool") return asked.known_caller();
    return Case::management();
}

Lack for_events(const Case& asked, const schema::EventSubscription& subscription) {
    for (const auto& topic : subscription.topics()) {
        if (Lack lack = for_topic(asked, topic.name()); !lack.empty()) return lack;
    }
    return subscription.topics().empty() ? Case::management() : Lack{};
}

// A task may look up services in every namespace that its policies do not deny. A list of all
// namespaces leaves out the denied ones row by row.
bool is_task_reading_services(const Case& asked) {
    const std::string_view space = asked.own_namespace();
    return asked.caller.kind == Caller::Kind::workload &&
           (space == "*" || !asked.caller.permissions->denies(space));
}

}  // namespace

Lack lack_for_query(const Case& asked) {
    constexpr auto read_job = NamespaceCapability::read_job;
    const Query& query = asked.request.query();
    switch (query.kind_case()) {
        case Query::kFuzzySearch:
            return for_search(asked, query.fuzzy_search());
        case Query::kScalingPolicy:
            return asked.of_scaling_policy(query.scaling_policy());
        case Query::kListServices:
            return is_task_reading_services(asked) ? Lack{} : asked.for_list(read_job);
        case Query::kService:
            return is_task_reading_services(asked) ? Lack{} : asked.here(read_job);
        case Query::kNodePoolNodes:
            return for_pool_nodes(asked, query.node_pool_nodes());
        case Query::kNamespace:
            return for_namespace(asked, query.namespace_());
        case Query::kVariable:
            return asked.of_variable(asked.own_namespace(), query.variable(),
                                     VariableCapability::read);
        case Query::kAclPolicy:
            return for_policy(asked, query.acl_policy());
        case Query::kAclRole:
            return for_role(asked,
                            asked.view.find<state::AclRoles>(state::to_uuid(query.acl_role())));
        case Query::kAclRoleByName:
            return for_role(asked, state::role_by_name(asked.view, query.acl_role_by_name()));
        case Query::kAclToken:
            return for_token(asked, query.acl_token());
        case Query::kCheckAccess:
            if (Lack lack = for_check(asked, query.check_access()); !lack.empty()) return lack;
            return for_one_of(asked, query.check_access());
        case Query::kUpgradeStatus:
            return asked.precedes_tokens() ? Lack{} : asked.reading(Scope::operator_);
        case Query::kEvents:
            return for_events(asked, query.events());
        default:
            return Case::management();
    }
}

}  // namespace drover::acl
