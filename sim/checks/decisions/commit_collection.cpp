// Judges garbage collection: it removes only what has ended and is old enough, and `system gc`
// removes what nothing needs. See commit.hpp.
#include <functional>

#include "engine/state/features.hpp"
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"

namespace drover::sim {
namespace {

using std::chrono::hours;

// Some objects are neither in use nor plain garbage. The collector may keep those or remove them.
struct GcStatus {
    bool is_in_use{}, is_garbage{};
    WallTime expires_at;
    std::uint64_t job_modify_index{};  // an entry spares a job that has changed since the decision
};

bool is_finished(const schema::Evaluation& evaluation) {
    return evaluation.status() != "pending" && evaluation.status() != "blocked";
}

bool is_stopped(const state::JobPtr& job) {
    return !job || (job->stop() && job->status() == "dead");
}

// An allocation is also pending during a restart, but it fetches its data before the first start.
bool awaits_first_start(const state::AllocationRow& row) {
    const auto has_started = [](const schema::TaskState& task) { return task.started_at() != 0; };
    return !row.terminal() && row.client_status == state::ClientStatus::pending &&
           std::ranges::none_of(row.body.unpack().task_states(), has_started);
}

GcStatus gc_status_of(const state::StateView& view, const state::AllocationRow& row) {
    const state::JobPtr job = view.job(state::job_of(row));
    const auto evaluation = view.evaluation(state::to_uuid(row.body.eval_id()));
    const auto next = view.allocation(state::to_uuid(row.body.next_allocation()));
    const auto& group =
        *std::ranges::find(row.job->task_groups(), row.body.task_group(), &schema::TaskGroup::name);
    const bool has_awaited_data = group.ephemeral_disk().migrate() && job && !job->stop() &&
                                  job->create_index() == row.job->create_index() && next &&
                                  awaits_first_start(*next);
    const bool is_batch = job && evaluation && evaluation->type().ends_with("batch");
    return {
        !row.terminal() || row.client_status == state::ClientStatus::running || has_awaited_data,
        is_stopped(job) && evaluation && is_finished(*evaluation) && group.volumes().empty() &&
            row.client_status == state::ClientStatus::complete,
        WallTime{row.body.modify_time()} + hours{is_batch ? 24 : 1}};
}

GcStatus gc_status_of(const state::StateView& view, const schema::Evaluation& evaluation) {
    const auto rows = view.allocations_by_evaluation(state::to_uuid(evaluation.id()));
    const auto is_garbage = [&](const auto& row) { return gc_status_of(view, *row).is_garbage; };
    return {!is_finished(evaluation),
            is_finished(evaluation) && std::ranges::all_of(rows, is_garbage),
            WallTime{evaluation.modify_time()} + hours{1}};
}

GcStatus gc_status_of(const state::StateView& view, const schema::Deployment& deployment) {
    const auto rows = view.allocations_by_deployment(state::to_uuid(deployment.id()));
    const std::string& status = deployment.status();
    const bool is_in_use =
        (status != "successful" && status != "cancelled" && status != "failed") ||
        !std::ranges::all_of(rows, &state::AllocationRow::terminal);
    return {is_in_use, !is_in_use && status != "failed",
            WallTime{deployment.modify_time()} + hours{1}};
}

GcStatus gc_status_of(const state::StateView& view, const schema::Job& job) {
    const state::JobKey key = state::key_of(job);
    const bool is_in_use =
        job.status() != "dead" || (!job.stop() && !job.type().ends_with("batch")) ||
        std::ranges::any_of(view.job_versions(key), &schema::Job::has_version_tag);
    const auto is_garbage = [&](const auto& one) { return gc_status_of(view, *one).is_garbage; };
    return {is_in_use,
            !is_in_use && job.stop() && view.feature_level() >= state::job_gc_level &&
                std::ranges::all_of(view.evaluations_of(key), is_garbage),
            WallTime{job.submit_time()} + hours{4}, job.job_modify_index()};
}

GcStatus gc_status_of(const state::StateView& view, const schema::Node& node) {
    const bool is_down = node.status() == "down";
    return {!is_down,
            is_down && view.allocations_on(state::to_uuid(node.id())).empty() &&
                view.tables().of<state::CsiAttachments>().empty(),
            WallTime{} + std::chrono::seconds{node.status_updated_at()} + hours{24}};
}

// Whether the leader could see the object in such a status when it decided.
template <class Kind>
bool could_see(const Commit& commit, const auto& key, const auto& condition) {
    return std::ranges::any_of(commit.bases, [&](const state::StateView& view) {
        const auto* const row = view.tables().of<Kind>().find(key);
        return condition(row != nullptr ? gc_status_of(view, *typename Kind::Pointer{*row})
                                        : GcStatus{true, false, {}});
    });
}

template <class Kind>
void check_table(const Commit& commit, const auto& is_exempt) {
    constexpr std::size_t rows_in_one_entry = 1000;
    // An operator's `system gc` asks for no age.
    const bool has_thresholds = commit.is_automatic();
    const bool is_complete =
        commit.entry.reap().everything() &&
        commit.before.tables().of<state::Evaluations>().size() < rows_in_one_entry;
    const std::string subject = "one of the " + std::string{Kind::name};
    const auto rows = commit.before.tables().of<Kind>().all();
    commit.rows_read += commit.before.tables().of<Kind>().size();
    for (auto row = rows.begin(); row != rows.end(); ++row) {
        const auto require = [&](const auto& condition, const char* violation) {
            commit.require("collection", could_see<Kind>(commit, row.key(), condition), subject,
                           violation);
        };
        if (commit.after.tables().of<Kind>().find(row.key()) != nullptr) {
            if (!is_complete) continue;
            const std::uint64_t latest = gc_status_of(commit.before, **row).job_modify_index;
            require(
                [&](const GcStatus& one) {
                    return !one.is_garbage || one.job_modify_index != latest;
                },
                "survives system gc");
        } else if (!is_exempt(**row)) {
            // The entries of earlier levels must apply as they did, also after a race.
            const bool is_unused =
                commit.before.feature_level() >= state::holders_level
                    ? !gc_status_of(commit.before, **row).is_in_use
                    : could_see<Kind>(commit, row.key(), std::not_fn(&GcStatus::is_in_use));
            commit.require("collection", is_unused, subject, "is collected, although it is in use");
            const auto is_old = [&](const GcStatus& one) {
                return !has_thresholds || (!one.is_in_use && one.expires_at <= commit.time());
            };
            const auto& forced_at = commit.forced_collection_at;
            commit.require("collection",
                           could_see<Kind>(commit, row.key(), is_old) ||
                               (forced_at && commit.world.excuses("forced-collection", *forced_at)),
                           subject, "is collected too early");
        }
    }
}

}  // namespace

void check_collection(const Commit& commit) {
    if (!commit.entry.has_reap()) return;
    // `eval delete` removes what the operator names.
    if (!commit.is_automatic() && !commit.entry.reap().everything()) return;
    const auto none = [](const auto&) { return false; };
    check_table<state::Allocations>(commit, none);
    check_table<state::Evaluations>(commit, none);
    commit.for_each_change<state::Evaluations>([&](const auto& was, const auto& now) {
        if (now) return;
        commit.require("collection",
                       commit.after.allocations_by_evaluation(state::to_uuid(was->id())).empty() ||
                           commit.bases.size() != 1,
                       "an evaluation of job " + was->job_id(),
                       "is collected before its allocations");
    });
    check_table<state::Jobs>(commit, none);
    check_table<state::Nodes>(commit, none);
    check_table<state::Deployments>(commit, [&](const schema::Deployment& one) {
        return !commit.after.job({one.namespace_(), one.job_id()});
    });
}

}  // namespace drover::sim
