// Authorizes the reads whose permission depends on their content. state::AclFilter filters lists.
#include <algorithm>
#include <array>

#include "engine/acl/rules.hpp"
#include "engine/base/quoted.hpp"
#include "engine/policy/limits.hpp"
#include "engine/policy/vocabulary.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::acl {
namespace {

using Query = schema::Query;

Missing for_check(const Access& access, const schema::AccessCheck& check) {
    const std::string& need = check.need();
    if (need == "known") return access.known_caller();
    for (const auto& [word, scope] : scope_words) {
        if (need == std::string{word} + ":read") return access.reading(scope);
        if (need == std::string{word} + ":write") return access.writing(scope);
    }
    if (const auto capability = capability_called<NamespaceCapability>(need)) {
        return check.allocation_id().empty()
                   ? access.here(*capability)
                   : access.of_allocation(check.allocation_id(), *capability);
    }
    const auto capability = capability_called<OperatorCapability>(need);
    return capability ? access.as_operator(*capability) : Access::management();
}

// An agent makes this check before it reads a request body, so the namespace may be unknown.
Missing for_one_of(const Access& access, const schema::AccessCheck& check) {
    Missing missing;
    for (const std::string& need : check.one_of()) {
        const auto capability = capability_called<NamespaceCapability>(need);
        schema::AccessCheck single;
        single.set_need(need);
        missing = capability ? access.for_list(*capability) : for_check(access, single);
        if (missing.empty()) break;
    }
    return missing;
}

Missing for_policy(const Access& access, const std::string& name) {
    const bool is_public = name == anonymous_policy && access.known_caller().empty();
    const bool has_it = std::ranges::binary_search(access.caller.policies, name);
    return is_public || has_it ? Missing{} : "a token with this policy, or a management token";
}

Missing for_role(const Access& access, const state::AclRoles::Pointer& role) {
    const auto& own = access.caller.roles;
    const bool has_it = role && std::ranges::find(own, state::to_uuid(role->id())) != own.end();
    return has_it ? Missing{} : "a token with this role, or a management token";
}

Missing for_token(const Access& access, const std::string& accessor) {
    const bool is_own =
        access.caller.kind == Caller::Kind::token && access.caller.id == state::to_uuid(accessor);
    return is_own ? Missing{} : Access::management();
}

Missing for_namespace(const Access& access, const std::string& name) {
    if (access.caller.permissions->allows_anything_in(name)) return {};
    return "any capability in namespace " + quoted(name);
}

Missing for_pool_nodes(const Access& access, const std::string& pool) {
    Missing missing = access.of_pool(pool, NodePoolCapability::read);
    return missing.empty() ? access.reading(Scope::node) : missing;
}

Missing for_csi_operation(const Access& access, const std::string& id) {
    const auto stored = access.view.find<state::CsiOperations>(state::to_uuid(id));
    if (!stored) return access.here(NamespaceCapability::csi_list_volume);
    return missing_for_csi(access, stored->request().volume().namespace_(), stored->request());
}

// A search of several contexts omits the results that the caller may not read.
Missing for_search(const Access& access, const schema::FuzzySearch& search) {
    constexpr std::array of_jobs{"jobs", "allocs", "evals", "deployment"};
    const std::string only = search.contexts_size() == 1 ? search.contexts(0) : "";
    if (only == "nodes") return access.reading(Scope::node);
    if (std::ranges::count(of_jobs, only) != 0)
        return access.for_list(NamespaceCapability::read_job);
    return access.known_caller();
}

// The event stream also filters each event by the caller's permission for its object.
Missing for_topic(const Access& access, const std::string& topic) {
    constexpr std::array of_jobs{"Job",        "Evaluation", "Allocation",
                                 "Deployment", "Service",    "CSIPlugin"};
    if (std::ranges::count(of_jobs, topic) != 0)
        return access.for_list(NamespaceCapability::read_job);
    if (topic == "HostVolume") return access.for_list(NamespaceCapability::host_volume_read);
    if (topic == "CSIVolume") return access.for_list(NamespaceCapability::csi_read_volume);
    if (topic == "Node") return access.reading(Scope::node);
    if (topic == "Operator") return access.reading(Scope::operator_);
    if (topic == "Variable" || topic == "NodePool") return access.known_caller();
    return Access::management();
}

Missing for_events(const Access& access, const schema::EventSubscription& subscription) {
    for (const auto& topic : subscription.topics()) {
        if (Missing missing = for_topic(access, topic.name()); !missing.empty()) return missing;
    }
    return subscription.topics().empty() ? Access::management() : Missing{};
}

// Every other view declares what it needs.
Missing for_view(const Access& access, const schema::ViewQuery& view) {
    if (view.kind() != schema::ViewQuery::ALLOCATION) return Access::management();
    return access.of_allocation(Uuid::from_text(view.id()).value_or(Uuid{}).raw(),
                                NamespaceCapability::read_job);
}

// A task may look up services in every namespace that its policies do not deny. A list of all
// namespaces leaves out the denied ones row by row.
bool is_task_reading_services(const Access& access) {
    const std::string_view space = access.own_namespace();
    return access.caller.kind == Caller::Kind::workload &&
           (space == "*" || !access.caller.permissions->denies(space));
}

}  // namespace

Missing missing_for_query(const Access& access) {
    constexpr auto read_job = NamespaceCapability::read_job;
    const Query& query = access.request.query();
    switch (query.kind_case()) {
        case Query::kView:
            return for_view(access, query.view());
        case Query::kCsiOperation:
            return for_csi_operation(access, query.csi_operation());
        case Query::kFuzzySearch:
            return for_search(access, query.fuzzy_search());
        case Query::kScalingPolicy:
            return access.of_scaling_policy(query.scaling_policy());
        case Query::kListServices:
            return is_task_reading_services(access) ? Missing{} : access.for_list(read_job);
        case Query::kService:
            return is_task_reading_services(access) ? Missing{} : access.here(read_job);
        case Query::kNodePoolNodes:
            return for_pool_nodes(access, query.node_pool_nodes());
        case Query::kNamespace:
            return for_namespace(access, query.namespace_());
        case Query::kVariable:
            return access.of_variable(access.own_namespace(), query.variable(),
                                      VariableCapability::read);
        case Query::kAclPolicy:
            return for_policy(access, query.acl_policy());
        case Query::kAclRole:
            return for_role(access,
                            access.view.find<state::AclRoles>(state::to_uuid(query.acl_role())));
        case Query::kAclRoleByName:
            return for_role(access, state::role_by_name(access.view, query.acl_role_by_name()));
        case Query::kAclToken:
            return for_token(access, query.acl_token());
        case Query::kCheckAccess:
            if (Missing missing = for_check(access, query.check_access()); !missing.empty())
                return missing;
            return for_one_of(access, query.check_access());
        case Query::kUpgradeStatus:
            return access.precedes_tokens() ? Missing{} : access.reading(Scope::operator_);
        case Query::kEvents:
            return for_events(access, query.events());
        default:
            return Access::management();
    }
}

}  // namespace drover::acl
