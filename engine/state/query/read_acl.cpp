// Reads of policies, roles, tokens, auth methods and binding rules. Lists never include secrets.
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::state {
namespace {

using Objects = schema::AclObjects;

template <Plain Kind, class Add>
void list_named(const ReadContext& asked, Add add) {
    std::vector<typename Kind::Pointer> rows;
    for (const typename Kind::Pointer& row : asked.view.tables().of<Kind>().all())
        rows.push_back(row);
    Objects& out = *asked.response.mutable_acl();
    asked.response.set_next_token(list_by_name(
        rows, asked.query, [&](const auto& row) { return asked.passes(row); },
        [&](const auto& row) { add(out, *row); }));
}

template <Plain Kind, class Wanted, class Add>
void list_with_ids(const ReadContext& asked, Wanted wanted, Add add) {
    Objects& out = *asked.response.mutable_acl();
    asked.response.set_next_token(list_by_id(
        asked.view.tables().of<Kind>(), asked.query,
        [&](const typename Kind::Pointer& row) { return wanted(row); },
        [&](const typename Kind::Pointer& row) { add(out, *row); }));
}

void add_policy_stub(Objects& out, const schema::AclPolicy& policy) {
    schema::AclPolicy& stub = *out.add_policies() = policy;
    stub.clear_rules();
}

void list_acl_policies(const ReadContext& asked) {
    list_named<AclPolicies>(asked, add_policy_stub);
}

void list_own_policies(const ReadContext& asked) {
    if (asked.caller == nullptr || asked.caller->may_do_everything())
        return list_acl_policies(asked);
    Objects& out = *asked.response.mutable_acl();
    for (const std::string& name : asked.caller->policies) {
        if (const auto policy = asked.view.find<AclPolicies>(name)) add_policy_stub(out, *policy);
    }
}

void show_acl_policy(const ReadContext& asked) {
    const auto row = asked.view.find<AclPolicies>(asked.query.acl_policy());
    if (!row) return refuse(asked.response, Errc::not_found, "ACL policy not found");
    *asked.response.mutable_acl()->add_policies() = *row;
}

void list_roles(const ReadContext& asked) {
    list_with_ids<AclRoles>(
        asked, [&](const auto& row) { return asked.passes(row); },
        [&](Objects& out, const auto& row) { *out.add_roles() = shown(asked.view, row); });
}

void show_role(const ReadContext& asked) {
    const auto row = asked.query.has_acl_role()
                         ? asked.view.find<AclRoles>(to_uuid(asked.query.acl_role()))
                         : role_by_name(asked.view, asked.query.acl_role_by_name());
    if (!row) return refuse(asked.response, Errc::not_found, "ACL role not found");
    *asked.response.mutable_acl()->add_roles() = shown(asked.view, *row);
}

schema::AclToken token_stub(const StateView& view, const schema::AclToken& token) {
    schema::AclToken stub = shown(view, token);
    stub.clear_secret_id();
    return stub;
}

// The filter sees the stub, so that it cannot be used to guess a secret.
void list_tokens(const ReadContext& asked) {
    const bool only_global = asked.query.list_acl_tokens().only_global();
    list_with_ids<AclTokens>(
        asked,
        [&](const auto& row) {
            return (row->global() || !only_global) && asked.acl_filter.sees(*row) &&
                   (asked.filter == nullptr || asked.filter->matches(token_stub(asked.view, *row)));
        },
        [&](Objects& out, const auto& row) { *out.add_tokens() = token_stub(asked.view, row); });
}

void show_token(const ReadContext& asked) {
    const bool has_token =
        asked.caller != nullptr && asked.caller->kind == acl::Caller::Kind::token;
    const bool is_anonymous =
        asked.caller != nullptr && asked.caller->kind == acl::Caller::Kind::anonymous;
    if (is_anonymous) return refuse(asked.response, Errc::permission_denied, "Permission denied");
    const Uuid own = has_token ? asked.caller->id : Uuid{};
    const auto row = asked.view.find<AclTokens>(
        asked.query.has_acl_token() ? to_uuid(asked.query.acl_token()) : own);
    if (!row) return refuse(asked.response, Errc::not_found, "ACL token not found");
    *asked.response.mutable_acl()->add_tokens() = shown(asked.view, *row);
}

void list_auth_methods(const ReadContext& asked) {
    list_named<AuthMethods>(asked, [](Objects& out, const schema::AclAuthMethod& method) {
        schema::AclAuthMethod& stub = *out.add_auth_methods();
        stub.set_name(method.name());
        stub.set_type(method.type());
        stub.set_is_default(method.is_default());
        stub.set_create_index(method.create_index());
        stub.set_modify_index(method.modify_index());
    });
}

void show_auth_method(const ReadContext& asked) {
    const auto row = asked.view.find<AuthMethods>(asked.query.auth_method());
    if (!row) return refuse(asked.response, Errc::not_found, "ACL auth-method not found");
    const bool is_server =
        asked.caller != nullptr && asked.caller->kind == acl::Caller::Kind::server;
    *asked.response.mutable_acl()->add_auth_methods() = is_server ? *row : redacted(*row);
}

void list_binding_rules(const ReadContext& asked) {
    list_with_ids<BindingRules>(
        asked, [&](const auto& row) { return asked.passes(row); },
        [](Objects& out, const auto& row) { *out.add_binding_rules() = row; });
}

void show_binding_rule(const ReadContext& asked) {
    const auto row = asked.view.find<BindingRules>(to_uuid(asked.query.binding_rule()));
    if (!row) return refuse(asked.response, Errc::not_found, "ACL binding rule not found");
    *asked.response.mutable_acl()->add_binding_rules() = *row;
}

// Returns the allocation of an access check, because the agent needs its node and tasks. A caller
// who may not read the job gets only that outline.
void show_checked_allocation(const ReadContext& asked) {
    const std::string& id = asked.query.check_access().allocation_id();
    if (id.empty()) return;
    const AllocationPtr row = asked.view.allocation(to_uuid(id));
    if (!row) return refuse(asked.response, Errc::not_found, "alloc not found");
    schema::Allocation& out = *asked.response.mutable_allocation() = shown(row->body);
    *out.mutable_job() = *row->job;
    if (asked.acl_filter.sees(*row)) return;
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
            if (asked.query.check_access().need() == "alloc-exec")
                *named.mutable_actions() = task.actions();
        }
    }
}

// ACL objects rarely change, so a blocking query simply watches the whole table.
template <Table table>
constexpr Read of(Query::KindCase kind, void (*answer)(const ReadContext&),
                  const google::protobuf::Descriptor* (*listed)() = nullptr) {
    return {kind, answer, index_of_all<table>, any_of<table>, listed};
}

// A token shows the names of its roles, and a role shows the policies that still exist. So the
// answer changes with the table that it links to.
template <Table table, Table linked>
constexpr Read of_linked(Query::KindCase kind, void (*answer)(const ReadContext&),
                         const google::protobuf::Descriptor* (*listed)() = nullptr) {
    return {kind, answer,
            [](const StateView& view, const ReadRequest&) -> IndexSource {
                return {std::max(view.table_index(table), view.table_index(linked))};
            },
            [](const ReadRequest&) -> std::vector<WatchKey> {
                return {watch_any(table), watch_any(linked)};
            },
            listed};
}

constexpr std::array acl_read_table{
    of<Table::acl_policies>(Query::kListAclPolicies, list_acl_policies, rows_of<schema::AclPolicy>),
    of<Table::acl_policies>(Query::kOwnAclPolicies, list_own_policies),
    of<Table::acl_policies>(Query::kAclPolicy, show_acl_policy),
    of_linked<Table::acl_roles, Table::acl_policies>(Query::kListAclRoles, list_roles,
                                                     rows_of<schema::AclRole>),
    of_linked<Table::acl_roles, Table::acl_policies>(Query::kAclRole, show_role),
    of_linked<Table::acl_roles, Table::acl_policies>(Query::kAclRoleByName, show_role),
    of_linked<Table::acl_tokens, Table::acl_roles>(Query::kListAclTokens, list_tokens,
                                                   rows_of<schema::AclToken>),
    of_linked<Table::acl_tokens, Table::acl_roles>(Query::kAclToken, show_token),
    of_linked<Table::acl_tokens, Table::acl_roles>(Query::kOwnAclToken, show_token),
    // Auth methods can be listed without a token, so filters on their configuration are not
    // allowed.
    of<Table::auth_methods>(Query::kListAuthMethods, list_auth_methods),
    of<Table::auth_methods>(Query::kAuthMethod, show_auth_method),
    of<Table::binding_rules>(Query::kListBindingRules, list_binding_rules,
                             rows_of<schema::AclBindingRule>),
    of<Table::binding_rules>(Query::kBindingRule, show_binding_rule),
    // A blocking access check watches the ACL tables, so that it fails as soon as access is
    // revoked.
    Read{Query::kCheckAccess, show_checked_allocation,
         [](const StateView& view, const ReadRequest&) -> IndexSource {
             return {
                 std::max({view.table_index(Table::acl_tokens), view.table_index(Table::acl_roles),
                           view.table_index(Table::acl_policies)})};
         },
         [](const ReadRequest&) -> std::vector<WatchKey> {
             return {watch_any(Table::acl_tokens), watch_any(Table::acl_roles),
                     watch_any(Table::acl_policies)};
         }},
};

}  // namespace

std::span<const Read> acl_reads() { return acl_read_table; }

}  // namespace drover::state
