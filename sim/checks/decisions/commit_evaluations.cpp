// Judges when evaluations are created, and what `eval status` and the summaries show of them. See
// commit.hpp.
#include <algorithm>

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim {
namespace {

using model::access::has_word;

void check_new_evaluation(const Commit& commit, const schema::Evaluation& now,
                          const auto& require) {
    const std::string& trigger = now.triggered_by();
    require(!now.namespace_().empty() && !now.job_id().empty() && !trigger.empty() &&
                now.priority() > 0 && has_word("service batch system sysbatch", now.type()),
            "lacks its job, trigger, priority or type");
    require(trigger != "deployment-watcher" || !now.deployment_id().empty(),
            "does not name its deployment");
    require(
        !has_word("queued-allocs max-plan-attempts failed-follow-up alloc-reschedule", trigger) ||
            !now.previous_eval().empty(),
        "does not name its predecessor");
    if (commit.entry.has_change_node_status())
        require(now.node_id() == commit.entry.change_node_status().node_id(),
                "does not name its node");
    // A blocked evaluation learns of a new volume or plugin by itself.
    if (commit.entry.has_change_csi() || commit.entry.has_change_host_volume())
        require(now.type().starts_with("sys"), "is not needed for a change of volumes");
    const auto has_job = [&](const state::StateView& view) {
        return view.job({now.namespace_(), now.job_id()}) != nullptr;
    };
    require(now.job_modify_index() != 0 || !std::ranges::all_of(commit.bases, has_job) ||
                !has_word("job-register job-scaling deployment-watcher queued-allocs", trigger),
            "does not name the index of its job");
}

void check_queued(const Commit& commit, const schema::Evaluation& now, const auto& require) {
    const auto summary = commit.after.job_summary({now.namespace_(), now.job_id()});
    if (!summary || now.status() != "complete") return;
    for (const auto& other :
         commit.after.waiting_evaluations_of({now.namespace_(), now.job_id()})) {
        require(other->status() != "blocked" || !now.failed_tg_allocs().empty() ||
                    other->modify_index() == commit.after.applied_index(),
                "has placed everything, but leaves a blocked evaluation");
    }
    for (const schema::IntPair& queued : now.queued_allocations()) {
        for (const schema::TaskGroupSummary& group : summary->summary()) {
            require(group.group() != queued.key() || group.queued() == queued.value(),
                    "has other queued allocations than the job's summary");
        }
    }
}

// No timer looks at every job, so an entry that leaves work for the scheduler must ask for it.
void require_evaluation(const Commit& commit, const state::AllocationRow& row, const char* cause) {
    const state::JobKey key = state::job_of(row);
    const auto has_job = [&](const state::StateView& view) { return view.job(key) != nullptr; };
    const auto is_pending = [](const auto& one) { return one->status() == "pending"; };
    commit.require("records",
                   !std::ranges::all_of(commit.bases, has_job) ||
                       std::ranges::any_of(commit.after.waiting_evaluations_of(key), is_pending),
                   row.body.name(), cause + std::string{", but its job gets no evaluation"});
}

// An unknown allocation needs a delayed evaluation, because its node stays disconnected for the
// longest lost_after of all its allocations. A system job's allocation is lost with its node.
void require_disconnect_timeout(const Commit& commit, const state::AllocationRow& row) {
    const auto& group = *model::find_group(*row.job, row.body.task_group());
    if (group.disconnect().lost_after() <= 0 || model::is_per_node(*row.job)) return;
    const auto is_delayed = [](const auto& one) { return one->wait_until() != 0; };
    commit.require(
        "records",
        std::ranges::any_of(commit.after.waiting_evaluations_of(state::job_of(row)), is_delayed),
        row.body.name(), "is unknown, but no evaluation waits for its lost_after");
}

void check_work_is_evaluated(const Commit& commit) {
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        if (!was || !now || was->server_terminal()) return;
        if (now->body.desired_status() == "evict") require_evaluation(commit, *now, "is preempted");
        if (now->client_status == state::ClientStatus::unknown && !now->server_terminal() &&
            was->client_status != now->client_status)
            require_disconnect_timeout(commit, *now);
        const auto before = was->body.desired_transition(), after = now->body.desired_transition();
        if ((after.migrate() && !before.migrate()) || (after.reschedule() && !before.reschedule()))
            require_evaluation(commit, *now, "is to be replaced");
    });
    commit.for_each_change<state::Nodes>([&](const auto& was, const auto& now) {
        if (!was || was->status() != "ready" || (now && now->status() != "down")) return;
        for (const auto& row : commit.after.allocations_on(state::to_uuid(was->id()))) {
            if (!row->terminal() && commit.bases.front().allocation(row->id))
                require_evaluation(commit, *row, "has lost its node");
        }
    });
}

}  // namespace

void check_evaluation_changes(const Commit& commit) {
    check_work_is_evaluated(commit);
    commit.for_each_change<state::Evaluations>([&](const auto& was, const auto& now) {
        if (!now) return;
        const std::string subject =
            "the " + now->triggered_by() + " evaluation of job " + now->job_id();
        const auto require = commit.rules_for("records", subject);
        require(has_word("pending complete", now->status()) ||
                    (has_word("blocked failed canceled", now->status()) &&
                     !now->status_description().empty()),
                "has no status or no description");
        if (!was) return check_new_evaluation(commit, *now, require);
        require(now->create_time() == was->create_time() &&
                    now->modify_time() == commit.entry.wall_ns(),
                "has wrong times");
        require(now->job_id() == was->job_id() && now->triggered_by() == was->triggered_by(),
                "changes its job or its trigger");
        require(now->status() != "canceled" || was->status() != "blocked" ||
                    now->status_description() != was->status_description(),
                "does not say why it is cancelled");
        check_queued(commit, *now, require);
    });
}

}  // namespace drover::sim
