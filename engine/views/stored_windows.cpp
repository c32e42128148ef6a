// The windows whose rows are stored objects. Secrets are removed from a row before a filter sees
// it.
#include "engine/base/strings.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/query/shown_acl.hpp"
#include "engine/state/query/shown_csi.hpp"
#include "engine/state/quotas/quota_jobs.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/window.hpp"

namespace drover::views {
namespace {

template <class Row>
bool is_selected(const Context& context, const Row& row) {
    const std::string& job = context.query.job();
    if constexpr (requires { row.namespace_(); }) {
        if (!context.selects(row.namespace_())) return false;
    }
    if constexpr (requires { row.job_id(); }) {
        if (!job.empty() && row.job_id() != job) return false;
    }
    if constexpr (requires { row.path(); }) {
        if (!job.empty() && row.path() != "nomad/jobs" &&
            !(row.path() + '/').starts_with("nomad/jobs/" + job + '/'))
            return false;
    }
    return context.acl.sees(row);
}

template <class Kind>
std::vector<const typename Kind::Row*> visible_rows(Context& context) {
    std::vector<const typename Kind::Row*> rows;
    const auto& table = context.view.tables().of<Kind>();
    if (!context.charge(table.size())) return rows;
    for (const auto& row : table.all()) {
        if (is_selected(context, *row)) rows.push_back(&*row);
    }
    return rows;
}

template <class Row>
Result<Json> window_of_names(Context& context, std::vector<std::shared_ptr<const Row>> rows) {
    std::erase_if(rows, [&](const auto& row) { return !context.acl.sees(*row); });
    return Window{std::move(rows)}
        .id(&Row::name)
        .text("Name", &Row::name)
        .text("Description", &Row::description)
        .answer(context, "Name", [](const auto& row) { return *row; });
}

std::string window_id(const Uuid& key) { return key.text(); }
std::string window_id(const std::string& key) { return key; }

template <class Kind>
concept ListableKind =
    !Kind::visible_with.empty() && requires(typename Kind::Key key) { window_id(key); };

template <class Kind>
Result<Json> window_of_columns(Context& context, const std::vector<std::string_view>& columns) {
    using Row = typename Kind::Row;
    Window window{visible_rows<Kind>(context)};
    window.id([](const Row* row) { return window_id(Kind::key(*row)); });
    for (const std::string_view name : columns) {
        const schema::FieldPlan* const column = schema::plan_of(*Row::descriptor()).find(name);
        ENSURE(column != nullptr);
        // A generated message holds a std::string, so the scratch space is never used.
        window.text(name, [field = column->field](const Row* row) -> std::string_view {
            return Row::GetReflection()->GetStringReference(*row, field, nullptr);
        });
    }
    return window.answer(context, columns.front(), [](const Row* row) { return *row; });
}

std::string_view service_state(const schema::ServiceRegistration* service) {
    switch (service->health()) {
        case schema::ServiceRegistration::FAILING:
            return "failing";
        case schema::ServiceRegistration::WARNING:
            return "warning";
        case schema::ServiceRegistration::PENDING:
            return "pending";
        default:
            return "passing";
    }
}

schema::ServiceRow service_row(const schema::ServiceRegistration* service) {
    schema::ServiceRow row;
    row.set_id(service->id());
    row.set_namespace_(service->namespace_());
    row.set_name(service->service_name());
    row.set_state(std::string{service_state(service)});
    row.set_job_id(service->job_id());
    row.set_allocation_id(service->alloc_id());
    row.set_address(service->address());
    row.set_port(service->port());
    *row.mutable_tags() = service->tags();
    return row;
}

schema::QuotaRow quota_row(const Context& context, const schema::QuotaSpec& quota) {
    schema::QuotaRow row;
    row.set_name(quota.name());
    row.set_description(quota.description());
    const state::QuotaLedger ledger{context.view.tables(), &quota};
    for (const state::QuotaLedger::Limit& limit : ledger.limits()) {
        schema::QuotaRow::Limit& shown = *row.add_limits();
        shown.set_name(limit.name);
        shown.set_unit(limit.unit());
        shown.set_used(limit.shown(limit.used));
        shown.set_limit(limit.most);
    }
    for (const std::string& name : state::namespaces_with(context.view.tables(), quota.name())) {
        if (context.acl.sees(*context.view.find<state::Namespaces>(name))) row.add_namespaces(name);
    }
    state::QuotaJobs jobs = state::quota_jobs(
        context.view, quota, [&](const auto& job) { return context.acl.sees(job); });
    row.mutable_users()->Swap(&jobs.users);
    row.mutable_waiters()->Swap(&jobs.waiters);
    return row;
}

}  // namespace

Result<Json> deployment_window(Context& context) {
    using Row = schema::Deployment;
    return Window{visible_rows<state::Deployments>(context)}
        .uuid(&Row::id)
        .states({"failed", "paused", "running", "successful", "cancelled"}, &Row::status)
        .text("JobID", &Row::job_id)
        .text("Namespace", &Row::namespace_)
        .number("JobVersion", &Row::job_version)
        .number("CreateTime", &Row::create_index)
        .answer(context, "-CreateTime", [](const Row* row) { return *row; });
}

Result<Json> evaluation_window(Context& context) {
    using Row = schema::Evaluation;
    return Window{visible_rows<state::Evaluations>(context)}
        .uuid(&Row::id)
        .states({"failed", "blocked", "pending", "complete", "canceled"}, &Row::status)
        .text("JobID", &Row::job_id)
        .text("Namespace", &Row::namespace_)
        .text("TriggeredBy", &Row::triggered_by)
        .number("Priority", &Row::priority)
        .number("CreateTime", &Row::create_index)
        .answer(context, "-CreateTime", [](const Row* row) {
            Row shown = *row;
            shown.clear_plan_annotations();  // they may name allocations of other namespaces
            return shown;
        });
}

Result<Json> service_window(Context& context) {
    using Row = schema::ServiceRegistration;
    return Window{visible_rows<state::Services>(context)}
        .id(&Row::id)
        .states({"failing", "warning", "pending", "passing"}, service_state)
        .text("Name", &Row::service_name)
        .text("Namespace", &Row::namespace_)
        .text("JobID", &Row::job_id)
        .text("Address", &Row::address)
        .answer(context, "State", service_row);
}

Result<Json> variable_window(Context& context) {
    using Row = schema::Variable;
    return Window{visible_rows<state::Variables>(context)}
        .id(&Row::path)
        .text("Path", &Row::path)
        .text("Namespace", &Row::namespace_)
        .number("ModifyTime", &Row::modify_time)
        .answer(context, "Path", [](const Row* row) {
            Row shown = *row;
            shown.clear_sealed();
            shown.clear_lock();
            return shown;
        });
}

Result<Json> host_volume_window(Context& context) {
    using Row = schema::HostVolume;
    auto rows = visible_rows<state::HostVolumes>(context);
    std::erase_if(rows, [](const Row* row) { return schema::has_failed(*row); });
    return Window{std::move(rows)}
        .uuid(&Row::id)
        .states({"unavailable", "pending", "ready"}, &Row::state)
        .text("Name", &Row::name)
        .text("Namespace", &Row::namespace_)
        .text("PluginID", &Row::plugin_id)
        .number("CapacityBytes", &Row::capacity_bytes)
        .answer(context, "State", [](const Row* row) { return *row; });
}

Result<Json> csi_volume_window(Context& context) {
    using Row = schema::CsiVolume;
    auto rows = visible_rows<state::CsiVolumes>(context);
    std::erase_if(
        rows, [&](const Row* row) { return !context.acl.may_read_csi_volumes(row->namespace_()); });
    const state::CsiPluginSummaries plugins = state::csi_plugins(context.view);
    return Window{std::move(rows)}
        .id(&Row::id)
        .text("ID", &Row::id)
        .text("Namespace", &Row::namespace_)
        .text("PluginID", &Row::plugin_id)
        .number("Capacity", &Row::capacity)
        .answer(context, "ID",
                [&](const Row* row) { return state::shown_volume(context.view, plugins, *row); });
}

Result<Json> csi_plugin_window(Context& context) {
    using Row = schema::CsiPlugin;
    const state::CsiPluginSummaries plugins = state::csi_plugins(context.view);
    std::vector<const Row*> rows;
    for (const auto& [id, summary] : plugins) rows.push_back(&summary.plugin);
    return Window{std::move(rows)}
        .id(&Row::id)
        .text("ID", &Row::id)
        .text("Provider", &Row::provider)
        .answer(context, "ID", [](const Row* row) { return *row; });
}

Result<Json> namespace_window(Context& context) {
    return window_of_names(context, state::all_namespaces(context.view.tables()));
}

Result<Json> node_pool_window(Context& context) {
    return window_of_names(context, state::all_node_pools(context.view.tables()));
}

Result<Json> quota_window(Context& context) {
    using Row = schema::QuotaSpec;
    return Window{visible_rows<state::Quotas>(context)}
        .id(&Row::name)
        .text("Name", &Row::name)
        .text("Description", &Row::description)
        .answer(context, "Name", [&](const Row* row) { return quota_row(context, *row); });
}

Result<Json> move_window(Context& context) {
    using Row = schema::Move;
    return Window{visible_rows<state::Moves>(context)}
        .uuid(&Row::id)
        .states({"failed", "moving", "pending", "complete", "skipped", "cancelled"}, &Row::status)
        .text("Name", &Row::name)
        .text("Namespace", &Row::namespace_)
        .number("Position", &Row::position)
        .answer(context, "Position", [](const Row* row) { return *row; });
}

Result<Json> token_window(Context& context) {
    using Row = schema::AclToken;
    return Window{visible_rows<state::AclTokens>(context)}
        .uuid(&Row::accessor_id)
        .states({"management", "client"}, &Row::type)
        .text("Name", &Row::name)
        .number("CreateTime", &Row::create_index)
        .number("ExpirationTime", &Row::expiration_time)
        .answer(context, "Name", [&](const Row* row) {
            Row shown = state::shown(context.view, *row);
            shown.clear_secret_id();
            return shown;
        });
}

Result<Json> policy_window(Context& context) {
    using Row = schema::AclPolicy;
    return Window{visible_rows<state::AclPolicies>(context)}
        .id(&Row::name)
        .text("Name", &Row::name)
        .text("Description", &Row::description)
        .answer(context, "Name", [&](const Row* row) {
            Row shown = *row;
            if (context.query.id().empty()) shown.clear_rules();  // they may be long
            return shown;
        });
}

Result<Json> role_window(Context& context) {
    using Row = schema::AclRole;
    return Window{visible_rows<state::AclRoles>(context)}
        .uuid(&Row::id)
        .text("Name", &Row::name)
        .text("Description", &Row::description)
        .answer(context, "Name", [&](const Row* row) { return state::shown(context.view, *row); });
}

Result<Json> auth_method_window(Context& context) {
    using Row = schema::AclAuthMethod;
    return Window{visible_rows<state::AuthMethods>(context)}
        .id(&Row::name)
        .text("Name", &Row::name)
        .text("Type", &Row::type)
        .answer(context, "Name", [](const Row* row) { return state::redacted(*row); });
}

Result<Json> declared_window(Context& context) {
    const schema::ViewOptions& declared = schema::declaration_of(context.query);
    std::optional<Result<Json>> answer;
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if constexpr (ListableKind<Kind>) {
            if (Kind::Row::descriptor()->name() == declared.message())
                answer = window_of_columns<Kind>(context, split(declared.columns(), ' '));
        }
    });
    ENSURE(answer.has_value());  // a test reads every view
    return std::move(*answer);
}

}  // namespace drover::views
