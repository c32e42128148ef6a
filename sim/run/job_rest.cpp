// See job_rest.hpp.
#include "sim/run/job_rest.hpp"

#include <algorithm>

#include "engine/cron/schedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"
#include "sim/checkers/checkers.hpp"
#include "sim/checkers/dry_run.hpp"
#include "sim/checkers/late_reports.hpp"
#include "sim/checkers/placement/stored_job.hpp"
#include "sim/cluster/world.hpp"
#include "sim/run/job_report.hpp"

namespace drover::sim {
namespace {

using state::ClientStatus;

// A run waits for a periodic job's next launch only if that is due so soon.
constexpr Duration launch_horizon = std::chrono::minutes{1};
// A periodic job may launch as fast as the cluster works, so only its launches within this time
// must come to rest together.
constexpr Duration launch_window = std::chrono::minutes{7};
constexpr Duration reason_lifetime = std::chrono::seconds{5};

bool takes_work(const schema::Node& node) {
    return node.status() == "ready" && !node.has_drain_strategy() &&
           node.scheduling_eligibility() == "eligible";
}

bool is_blocked(const state::StateView& view, const schema::Job& job) {
    for (const auto& evaluation : view.waiting_evaluations_of(state::key_of(job))) {
        if (evaluation->status() == "blocked") return true;
    }
    return false;
}

// The rollout has stopped, and only an operator can continue it.
bool awaits_operator(const schema::Deployment& deployment) {
    if (deployment.status() == "failed" || deployment.status() == "paused") return true;
    // A system job has lost all its nodes.
    const auto is_empty = [](const auto& group) { return group.desired_total() == 0; };
    if (deployment.status() == "running" && std::ranges::all_of(deployment.task_groups(), is_empty))
        return true;
    // One group without auto_promote makes the promotion of all groups manual.
    bool on_trial = false;
    bool is_manual = false;
    for (const auto& group : deployment.task_groups()) {
        if (group.desired_canaries() == 0) continue;
        on_trial = on_trial || !group.promoted();
        is_manual = is_manual || !group.auto_promote();
    }
    return deployment.status() == "running" && on_trial && is_manual;
}

// The allocation has ended, and the job's own rules say that nothing replaces it.
bool is_final(const state::AllocationRow& row) {
    if (row.job->type() == "sysbatch") return true;
    if (row.client_status == ClientStatus::complete) return row.job->type() == "batch";
    // Drained work that must not be replaced waits for its node's report.
    if (row.client_status == ClientStatus::lost &&
        row.body.desired_transition().migrate_disable_placement())
        return !schema::replaces_unknown(*group_named(*row.job, row.body.task_group()));
    if (row.client_status != ClientStatus::failed) return false;
    if (row.job->type() == "system") return false;
    const auto& policy = group_named(*row.job, row.body.task_group())->reschedule_policy();
    return !policy.unlimited() && row.body.reschedule_tracker().events_size() >= policy.attempts();
}

// A real job may wait for anything, so it is judged only once the run has evaluated it.
bool is_as_imported(const World& world, const state::StateView& view, const schema::Job& job) {
    if (job.create_index() > world.imported_index()) return false;
    for (const auto& evaluation : view.evaluations_of(state::key_of(job))) {
        if (evaluation->create_index() > world.imported_index()) return false;
    }
    return true;
}

class JobInspection {
public:
    JobInspection(const World& world, const state::StateView& view, const schema::Job& job,
                  bool may_wait)
        : world_{world}, view_{view}, job_{job}, may_wait_{may_wait} {
        for (const auto& row : view.allocations_of(state::key_of(job))) {
            if (row->body.job_create_index() == job.create_index() || !row->terminal())
                rows_.push_back(row);
        }
        const auto latest = view.latest_deployment(state::key_of(job));
        if (latest && latest->job_create_index() == job.create_index() &&
            latest->job_version() == job.version())
            deployment_ = latest;
    }

    [[nodiscard]] std::string missing() const {
        const auto fails = [](const auto& row) {
            return !row->server_terminal() && is_meant_to_fail(*row->job);
        };
        // Tasks that keep failing never come to rest.
        if (!job_.stop() &&
            (is_meant_to_fail(job_) || (is_halted() && std::ranges::any_of(rows_, fails))))
            return {};
        for (const auto& row : rows_) {
            if (auto reason = unsettled(*row); !reason.empty())
                return "has an allocation that " + reason;
        }
        if (job_.stop()) return {};
        const bool waits = may_wait_ && is_blocked(view_, job_);
        if (deployment_ && deployment_->status() == "running" && !is_halted() && !waits)
            return "has a deployment that does not end";
        if (has_collected_failure() || has_drained_older_work()) return {};
        const schema::SchedulerOutput output =
            dry_run(view_, job_, waits ? after_all_failures() : world_.wall());
        if (auto reason = undone_work(output.plan()); !reason.empty()) return reason;
        if (is_halted()) return {};
        if (!output.evaluation().failed_tg_allocs().empty() && !runs_on_every_node(job_))
            return waits       ? ""
                   : may_wait_ ? "lacks capacity, but has no blocked evaluation"
                               : "cannot be placed";
        for (const schema::TaskGroup& group : job_.task_groups()) {
            if (auto reason = wrong_count(group);
                !reason.empty() && !(waits && runs_on_every_node(job_)))
                return reason;
        }
        return {};
    }

private:
    [[nodiscard]] bool is_halted() const { return deployment_ && awaits_operator(*deployment_); }

    // A clock that was ahead has dated a failure in the future. A dry run before that date
    // would postpone the replacement, and would not notice that it lacks capacity.
    [[nodiscard]] WallTime after_all_failures() const {
        WallTime latest = world_.wall();
        for (const auto& row : rows_) {
            if (row->client_status != ClientStatus::failed || row->server_terminal()) continue;
            latest = std::max(latest, WallTime{row->body.modify_time()});
            for (const auto& task : row->body.task_states())
                latest = std::max(latest, WallTime{task.finished_at()});
        }
        return latest == world_.wall() ? latest : latest + std::chrono::hours{1};
    }

    // As in Nomad, garbage collection forgets that an allocation had no reschedule attempt left. It
    // is placed again with the job's next evaluation.
    [[nodiscard]] bool has_collected_failure() const {
        const auto is_unlimited = [](const auto& group) {
            return group.reschedule_policy().unlimited();
        };
        if (runs_on_every_node(job_) || std::ranges::all_of(job_.task_groups(), is_unlimited))
            return false;
        return std::ranges::any_of(
            world_.part<Checkers>().placements().failed(), [&](const auto& one) {
                return one.second == job_.id() && !view_.allocation(one.first);
            });
    }

    // The leader counts reschedule attempts by its own clock when it hears of the failure.
    [[nodiscard]] bool was_given_up_by_slow_clock(const std::string& id) const {
        const auto row = view_.allocation(state::to_uuid(id));
        if (!row || row->client_status != ClientStatus::failed) return false;
        const auto& policy = group_named(*row->job, row->body.task_group())->reschedule_policy();
        if (policy.unlimited() || row->body.reschedule_tracker().events_size() < policy.attempts())
            return false;
        return std::ranges::any_of(row->body.task_states(), [&](const auto& task) {
            return task.finished_at() > row->body.modify_time();
        });
    }

    // Drained batch work may have no reschedule attempt left. A later evaluation may run it for a
    // newer version.
    [[nodiscard]] bool has_drained_older_work() const {
        return job_.type() == "batch" && std::ranges::any_of(rows_, [&](const auto& row) {
                   return row->body.desired_transition().migrate() &&
                          row->body.job_version() != job_.version();
               });
    }

    [[nodiscard]] std::string unsettled(const state::AllocationRow& row) const {
        if (row.client_terminal() || (world_.imported_index() > 0 && !view_.node(row.node_id)))
            return {};
        const NodeProcess& node = world_.node_with_id(row.node_id);
        if (node.lost() || world_.part<LateReports>().excuses(world_, row.id)) return {};
        if (row.server_terminal() || job_.stop()) return "does not stop";
        const auto& tasks = group_named(*row.job, row.body.task_group())->tasks();
        if (std::ranges::any_of(tasks, &schema::Task::has_schedule)) return {};
        if (row.client_status != ClientStatus::running)
            return "stays " + std::string{row.body.client_status()};
        return node.tasks.runs_any_of(row.id) ? "" : "counts as running, but has no running task";
    }

    [[nodiscard]] std::string undone_work(const schema::Plan& plan) const {
        for (const auto& node : plan.placements()) {
            for (const schema::Allocation& one : node.allocations()) {
                if (view_.allocation(state::to_uuid(one.id())) || has_failed_on(one.node_id()))
                    continue;
                if (was_given_up_by_slow_clock(one.previous_allocation())) continue;
                return "lacks an evaluation, which would place " + one.name() + " on " +
                       one.node_name();
            }
        }
        for (const auto& node : plan.stops()) {
            for (const schema::Allocation& one : node.allocations()) {
                const auto row = view_.allocation(state::to_uuid(one.id()));
                // As in Nomad, a node that becomes ineligible gets no evaluation.
                const auto host = view_.node(row->node_id);
                if (runs_on_every_node(job_) && row->body.job_version() != job_.version() && host &&
                    !takes_work(*host))
                    continue;
                if (!row->terminal())
                    return "lacks an evaluation, which would stop " + std::string{row->body.name()};
            }
        }
        return {};
    }

    // As in Nomad, a failed system allocation stays away until its node registers again.
    [[nodiscard]] bool has_failed_on(const std::string& node) const {
        const Uuid id = state::to_uuid(node);
        const auto& failures = world_.part<Checkers>().placements().system_failures();
        const auto failure = failures.find({job_.id(), id});
        return failure != failures.end() &&
               failure->second >= world_.node_with_id(id).agent_started_at();
    }

    [[nodiscard]] std::string wrong_count(const schema::TaskGroup& group) const {
        if (!runs_on_every_node(job_)) return wrong_count(group, nullptr);
        for (const auto& node : view_.nodes()) {
            if (!takes_work(*node) || has_failed_on(node->id()) ||
                node_fits(job_, group, *node) != Fit::yes)
                continue;
            if (auto reason = wrong_count(group, &*node); !reason.empty())
                return reason + " on " + node->name();
        }
        return {};
    }

    [[nodiscard]] std::string wrong_count(const schema::TaskGroup& group,
                                          const schema::Node* node) const {
        std::int32_t live = 0, ended = 0;
        for (const auto& row : rows_) {
            if (row->body.task_group() != group.name() ||
                (node != nullptr && row->node_id.raw() != node->id()))
                continue;
            if (row->terminal() || row->client_status == ClientStatus::unknown) {
                ended += !row->terminal() || is_final(*row) ? 1 : 0;
                continue;
            }
            ++live;
            if (row->body.job_version() != job_.version()) return "still runs an older version";
        }
        if (live <= group.count() && live + ended >= group.count()) return {};
        return "runs " + std::to_string(live) + " of " + std::to_string(group.count()) +
               " allocations";
    }

    const World& world_;
    const state::StateView& view_;
    const schema::Job& job_;
    bool may_wait_;
    std::vector<state::AllocationPtr> rows_;
    state::DeploymentPtr deployment_;  // of the job's current version
};

}  // namespace

JobRest::JobRest(const World& world)
    : began_{world.wall()}, launches_end_{world.now() + launch_window} {
    if (const ServerProcess* const server = world.most_advanced())
        first_index_ = server->view().applied_index();
}

std::string JobRest::missing_launch(const state::StateView& view, const schema::Job& job) const {
    if (!cron::is_launched_by_time(job) || view.feature_level() < state::launches_level) return {};
    const auto due = cron::Schedule::of(job.periodic(), {}).value().next(began_);
    if (!due || *due - began_ > launch_horizon) return {};
    for (const auto& child : state::children_of(view.tables(), state::key_of(job))) {
        if (child->create_index() > first_index_) return {};
        if (job.periodic().prohibit_overlap() && child->status() != "dead") return {};
    }
    return "is periodic, but is not launched any more";
}

std::string JobRest::missing(const World& world, const state::StateView& view, bool in_full) {
    if (world.now() <= launches_end_ || last_launch_index_ == 0)
        last_launch_index_ = view.applied_index();
    if (!in_full && view.applied_index() == reason_index_ && world.now() < reason_expires_)
        return reason_;
    for (const JobLoad& load : world.scenario.jobs) {
        const state::JobPtr top = load.spec ? view.job(world.key_of(load.id)) : nullptr;
        if (!top) continue;
        std::vector<state::JobPtr> jobs = state::children_of(view.tables(), state::key_of(*top));
        jobs.push_back(top);
        for (const state::JobPtr& job : jobs) {
            if (is_as_imported(world, view, *job)) continue;
            if (job != top && top->has_periodic() && job->create_index() > last_launch_index_)
                continue;
            // A system job's child that has ended is not run on nodes that come later.
            if (job != top && job->status() == "dead" && runs_on_every_node(*job)) continue;
            const std::string reason =
                job == top && load.is_parent()
                    ? missing_launch(view, *job)
                    : JobInspection{world, view, *job, load.may_wait}.missing();
            if (reason.empty()) continue;
            reason_ = "job " + job->id() + " " + reason;
            reason_index_ = view.applied_index();
            reason_expires_ = world.now() + reason_lifetime;
            return in_full ? reason_ + tell_job(world, view, job->id()) : reason_;
        }
    }
    return {};
}

}  // namespace drover::sim
