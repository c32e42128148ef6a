// Validates a request for the rolling restart of a job, and builds its log entry.
#include <algorithm>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::server {
namespace {

// Older nodes ignore Allocation.job_restart.
bool predates_job_restarts(const schema::Node& node) { return schema::predates(node, 4); }

Result<void> check_restartable(const state::StateView& view, const schema::Job& job,
                               const schema::JobRestart& restart) {
    if (!type_of(job).is_any_of(schema::JobType::service, schema::JobType::system)) {
        return fail(Errc::invalid_argument,
                    "job " + quoted(job.id()) + " has the type " + job.type() +
                        "; only service and system jobs have rolling restarts");
    }
    const std::set<std::string_view> groups{restart.groups().begin(), restart.groups().end()};
    bool has_running = false;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(job))) {
        if (row->terminal() || row->client_status != state::ClientStatus::running) continue;
        if (!groups.empty() && !groups.contains(row->body.task_group())) continue;
        has_running = true;
        if (const auto node = view.node(row->node_id); node && predates_job_restarts(*node)) {
            return fail(Errc::invalid_argument, "node " + quoted(node->name()) +
                                                    " runs a release before 0.4.0; upgrade it, or "
                                                    "run `drover job restart` without -rolling");
        }
    }
    if (has_running) return {};
    return fail(Errc::invalid_argument,
                "job " + quoted(job.id()) + " has no running allocation to restart");
}

}  // namespace

Result<Draft> draft_restart_job(const DraftContext& context) {
    const schema::JobRestart& restart = context.request.restart_job();
    const state::JobKey key{namespace_of(context.request), restart.job_id()};
    const state::JobPtr job = context.view.job(key);
    if (!job) return no_such_job(key);
    for (const std::string& group : restart.groups()) {
        if (state::indexed_group(job, group) == nullptr)
            return fail(Errc::invalid_argument,
                        "job " + quoted(key.id) + " has no group " + quoted(group));
    }
    if (!restart.cancel()) {
        if (auto checked = check_restartable(context.view, *job, restart); !checked)
            return tl::unexpected{checked.error()};
    }
    auto entry = entry_for(context);
    (*entry->mutable_restart_job() = restart).set_namespace_(key.namespace_);
    return Draft{sealed(std::move(entry))};
}

}  // namespace drover::server
