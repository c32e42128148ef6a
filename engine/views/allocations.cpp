// The window of allocations and the view of one allocation.
#include <charconv>

#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/causes/allocation_causes.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/window.hpp"

namespace drover::views {
namespace {

using Stored = const state::AllocationRow*;

std::string_view allocation_state(Stored row) {
    if (row->server_terminal() && !row->client_terminal()) return "stopping";
    return stored_text(row->client_status);
}

// "web.app[2]" comes before "web.app[10]".
SortKey name_key(Stored row) {
    const std::string_view name = row->body.name();
    SortKey key{name.substr(0, name.rfind('[') + 1)};
    std::from_chars(name.data() + key.text.size(), name.data() + name.size(), key.number);
    return key;
}

schema::AllocRow allocation_row(const state::StateView& view, Stored stored) {
    const state::PackedAllocation& body = stored->body;
    schema::AllocRow row;
    row.set_id(stored->id.raw());
    row.set_namespace_(stored->job->namespace_());
    row.set_name(std::string{body.name()});
    row.set_job_id(stored->job->id());
    row.set_job_type(stored->job->type());
    row.set_version(stored->job->version());
    row.set_node_id(stored->node_id.raw());
    row.set_node_name(std::string{body.node_name()});
    row.set_state(std::string{allocation_state(stored)});
    if (auto cause = allocation_cause(view, *stored)) *row.mutable_cause() = std::move(*cause);
    row.set_canary(body.deployment_status().canary());
    for (const schema::TaskState& task : body.task_states())
        row.set_restarts(row.restarts() + task.restarts());
    if (const auto* const group = state::indexed_group(stored->job, body.task_group())) {
        for (const schema::Task& task : group->tasks()) row.add_tasks(task.name());
    }
    row.set_create_time(body.create_time());
    return row;
}

std::vector<Stored> candidate_allocations(Context& context, const std::optional<Uuid>& node) {
    std::vector<Stored> rows;
    const auto add_all = [&](const auto& candidates) {
        for (const state::AllocationPtr& row : candidates) rows.push_back(row.get());
    };
    if (node) {
        add_all(context.view.allocations_on(*node));
    } else if (!context.query.job().empty()) {
        for (const state::JobKey& key : context.named_jobs())
            add_all(context.view.allocations_of(key));
    } else if (context.charge(context.view.tables().of<state::Allocations>().size())) {
        add_all(context.view.allocations());
    }
    return rows;
}

std::vector<Stored> selected_allocations(Context& context, const std::optional<Uuid>& node) {
    const schema::ViewQuery& query = context.query;
    const std::vector<Stored> candidates = candidate_allocations(context, node);
    std::vector<Stored> rows;
    rows.reserve(candidates.size());
    // Neighbours mostly share their job, so each job is checked about once.
    const schema::Job* last_job = nullptr;
    bool is_job_shown = false;
    for (std::size_t i = 0; i < candidates.size(); ++i) {
        prefetch_ahead(candidates, i);
        const state::AllocationRow& row = *candidates[i];
        if (std::exchange(last_job, row.job.get()) != row.job.get()) {
            is_job_shown = context.selects(last_job->namespace_()) && context.acl.sees(row) &&
                           (query.job().empty() || query.job() == last_job->id());
        }
        if (is_job_shown && (query.group().empty() || query.group() == row.body.task_group()))
            rows.push_back(&row);
    }
    return rows;
}

}  // namespace

Result<Json> allocation_window(Context& context) {
    const auto node = Uuid::from_text(context.query.node());
    if (!node && !context.query.node().empty())
        return fail(Errc::invalid_argument,
                    "node is " + quoted(context.query.node()) + "; give a node's full ID");
    return Window{selected_allocations(context, node)}
        .id([](Stored row) { return row->id.text(); })
        .states({"failed", "lost", "unknown", "pending", "stopping", "running", "complete"},
                allocation_state)
        .search([](Stored row) { return row->body.name(); })
        .column("Name", name_key)
        .text("NodeName", [](Stored row) { return row->body.node_name(); })
        .column("Namespace", [](Stored row) { return SortKey{row->job->namespace_()}; })
        .number("Version", [](Stored row) { return row->job->version(); })
        .number("CreateTime", [](Stored) { return 0; })  // IDs are in the order of their creation
        .answer(context, "-CreateTime",
                [&](Stored row) { return allocation_row(context.view, row); });
}

Result<Json> allocation_view(Context& context) {
    const state::AllocationPtr row =
        context.view.allocation(Uuid::from_text(context.query.id()).value_or(Uuid{}));
    if (!row) return fail(Errc::not_found, "allocation not found");
    schema::AllocationView out;
    *out.mutable_allocation() = state::shown(row->body);
    *out.mutable_row() = allocation_row(context.view, row.get());
    if (const auto* const group = state::indexed_group(row->job, row->body.task_group()))
        *out.mutable_group() = *group;
    return schema::to_json_value(out);
}

}  // namespace drover::views
