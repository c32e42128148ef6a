// Reads of policies, roles, tokens, auth methods and binding rules. Lists never include secrets.
#include <array>

#include "engine/state/copied.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::state {
namespace {

using Objects = schema::AclObjects;

template <Plain Kind, class Add>
void list_named(const ReadContext& context, Add add) {
    Objects& out = *context.response.mutable_acl();
    context.list_names(copied(context.view.tables().of<Kind>().all()),
                       [&](const auto& row) { add(out, *row); });
}

template <Plain Kind, class Wanted, class Add>
void list_with_ids(const ReadContext& context, Wanted wanted, Add add) {
    Objects& out = *context.response.mutable_acl();
    context.response.set_next_token(
        list_by_id(context.view.tables().of<Kind>(), context.query, wanted,
                   [&](const typename Kind::Pointer& row) { add(out, *row); }));
}

void add_policy_stub(Objects& out, const schema::AclPolicy& policy) {
    schema::AclPolicy& stub = *out.add_policies() = policy;
    stub.clear_rules();
}

void list_acl_policies(const ReadContext& context) {
    list_named<AclPolicies>(context, add_policy_stub);
}

void list_own_policies(const ReadContext& context) {
    if (context.caller == nullptr || context.caller->may_do_everything())
        return list_acl_policies(context);
    Objects& out = *context.response.mutable_acl();
    for (const std::string& name : context.caller->policies) {
        if (const auto policy = context.view.find<AclPolicies>(name)) add_policy_stub(out, *policy);
    }
}

void show_acl_policy(const ReadContext& context) {
    const auto row = context.view.find<AclPolicies>(context.query.acl_policy());
    if (!row) return refuse(context.response, Errc::not_found, "ACL policy not found");
    *context.response.mutable_acl()->add_policies() = *row;
}

void list_roles(const ReadContext& context) {
    list_with_ids<AclRoles>(
        context, [&](const auto& row) { return context.passes(row); },
        [&](Objects& out, const auto& row) { *out.add_roles() = shown(context.view, row); });
}

void show_role(const ReadContext& context) {
    const auto row = context.query.has_acl_role()
                         ? context.view.find<AclRoles>(to_uuid(context.query.acl_role()))
                         : role_by_name(context.view, context.query.acl_role_by_name());
    if (!row) return refuse(context.response, Errc::not_found, "ACL role not found");
    *context.response.mutable_acl()->add_roles() = shown(context.view, *row);
}

schema::AclToken token_stub(const StateView& view, const schema::AclToken& token) {
    schema::AclToken stub = shown(view, token);
    stub.clear_secret_id();
    return stub;
}

// The filter sees the stub, so that it cannot be used to guess a secret.
void list_tokens(const ReadContext& context) {
    const bool only_global = context.query.list_acl_tokens().only_global();
    list_with_ids<AclTokens>(
        context,
        [&](const auto& row) {
            return (row->global() || !only_global) && context.acl_filter.sees(*row) &&
                   (context.filter == nullptr ||
                    context.filter->matches(token_stub(context.view, *row)));
        },
        [&](Objects& out, const auto& row) { *out.add_tokens() = token_stub(context.view, row); });
}

void show_token(const ReadContext& context) {
    const bool has_token =
        context.caller != nullptr && context.caller->kind == acl::Caller::Kind::token;
    const bool is_anonymous =
        context.caller != nullptr && context.caller->kind == acl::Caller::Kind::anonymous;
    if (is_anonymous) return refuse(context.response, Errc::permission_denied, "Permission denied");
    const Uuid own = has_token ? context.caller->id : Uuid{};
    const auto row = context.view.find<AclTokens>(
        context.query.has_acl_token() ? to_uuid(context.query.acl_token()) : own);
    if (!row) return refuse(context.response, Errc::not_found, "ACL token not found");
    *context.response.mutable_acl()->add_tokens() = shown(context.view, *row);
}

void list_auth_methods(const ReadContext& context) {
    list_named<AuthMethods>(context, [](Objects& out, const schema::AclAuthMethod& method) {
        schema::AclAuthMethod& stub = *out.add_auth_methods();
        stub.set_name(method.name());
        stub.set_type(method.type());
        stub.set_is_default(method.is_default());
        stub.set_create_index(method.create_index());
        stub.set_modify_index(method.modify_index());
    });
}

void show_auth_method(const ReadContext& context) {
    const auto row = context.view.find<AuthMethods>(context.query.auth_method());
    if (!row) return refuse(context.response, Errc::not_found, "ACL auth-method not found");
    const bool is_server =
        context.caller != nullptr && context.caller->kind == acl::Caller::Kind::server;
    *context.response.mutable_acl()->add_auth_methods() = is_server ? *row : redacted(*row);
}

void list_binding_rules(const ReadContext& context) {
    context.copy_page(
        context.view.tables().of<BindingRules>(),
        [&](const auto& row) { return context.passes(row); },
        *context.response.mutable_acl()->mutable_binding_rules());
}

void show_binding_rule(const ReadContext& context) {
    const auto row = context.view.find<BindingRules>(to_uuid(context.query.binding_rule()));
    if (!row) return refuse(context.response, Errc::not_found, "ACL binding rule not found");
    *context.response.mutable_acl()->add_binding_rules() = *row;
}

// Returns the allocation of an access check, because the agent needs its node and tasks. A caller
// who may not read the job gets only that outline.
void show_checked_allocation(const ReadContext& context) {
    const std::string& id = context.query.check_access().allocation_id();
    if (id.empty()) return;
    const AllocationPtr row = context.view.allocation(to_uuid(id));
    if (!row) return refuse(context.response, Errc::not_found, "alloc not found");
    schema::Allocation& out = *context.response.mutable_allocation() = shown(row->body);
    *out.mutable_job() = *row->job;
    if (context.acl_filter.sees(*row)) return;
    schema::Allocation whole = std::move(out);
    out.Clear();
    out.set_id(whole.id());
    out.set_namespace_(whole.namespace_());
    out.set_node_id(whole.node_id());
    out.set_job_id(whole.job_id());
    out.set_task_group(whole.task_group());
    out.set_client_status(whole.client_status());
    out.set_desired_status(whole.desired_status());
    *out.mutable_task_states() = whole.task_states();
    for (auto& task : *out.mutable_task_states()) task.clear_events();
    for (const schema::TaskGroup& group : row->job->task_groups()) {
        if (group.name() != out.task_group()) continue;
        schema::TaskGroup& outline = *out.mutable_job()->add_task_groups();
        outline.set_name(group.name());
        for (const schema::Task& task : group.tasks()) {
            schema::Task& named = *outline.add_tasks();
            named.set_name(task.name());
            named.set_driver(task.driver());
            if (task.has_lifecycle()) *named.mutable_lifecycle() = task.lifecycle();
            // A caller who may exec any command in a task may also run the task's actions.
            if (context.query.check_access().need() == "alloc-exec")
                *named.mutable_actions() = task.actions();
        }
    }
}

// ACL objects rarely change, so a blocking query simply watches the whole table. A token shows the
// names of its roles, and a role shows the policies that still exist. So their answers also change
// with the table that they link to.
constexpr std::array acl_read_table{
    read_tables<Table::acl_policies>(Query::kListAclPolicies, list_acl_policies,
                                     rows_of<schema::AclPolicy>),
    read_tables<Table::acl_policies>(Query::kOwnAclPolicies, list_own_policies),
    read_tables<Table::acl_policies>(Query::kAclPolicy, show_acl_policy),
    read_tables<Table::acl_roles, Table::acl_policies>(Query::kListAclRoles, list_roles,
                                                       rows_of<schema::AclRole>),
    read_tables<Table::acl_roles, Table::acl_policies>(Query::kAclRole, show_role),
    read_tables<Table::acl_roles, Table::acl_policies>(Query::kAclRoleByName, show_role),
    read_tables<Table::acl_tokens, Table::acl_roles>(Query::kListAclTokens, list_tokens,
                                                     rows_of<schema::AclToken>),
    read_tables<Table::acl_tokens, Table::acl_roles>(Query::kAclToken, show_token),
    read_tables<Table::acl_tokens, Table::acl_roles>(Query::kOwnAclToken, show_token),
    // Auth methods can be listed without a token, so filters on their configuration are not
    // allowed.
    read_tables<Table::auth_methods>(Query::kListAuthMethods, list_auth_methods),
    read_tables<Table::auth_methods>(Query::kAuthMethod, show_auth_method),
    read_tables<Table::binding_rules>(Query::kListBindingRules, list_binding_rules,
                                      rows_of<schema::AclBindingRule>),
    read_tables<Table::binding_rules>(Query::kBindingRule, show_binding_rule),
    // A blocking access check watches the ACL tables, so that it fails as soon as access is
    // revoked.
    read_tables<Table::acl_tokens, Table::acl_roles, Table::acl_policies>(Query::kCheckAccess,
                                                                          show_checked_allocation),
};

}  // namespace

std::span<const Read> acl_reads() { return acl_read_table; }

}  // namespace drover::state
