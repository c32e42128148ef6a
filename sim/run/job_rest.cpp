#include "sim/run/job_rest.hpp"

#include <algorithm>

#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"
#include "sim/checks/checkers.hpp"
#include "sim/checks/decisions/due_checker.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/late_reports.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/model/cron.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/tasks/job_rules.hpp"
#include "sim/run/job_report.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/failing_jobs.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A run waits for a periodic job's next launch only if that is due so soon.
constexpr Duration launch_horizon = std::chrono::minutes{1};
// For so long, a run waits for a moment at which all launches are at rest together.
constexpr Duration launch_window = std::chrono::minutes{3};
constexpr Duration reason_lifetime = std::chrono::seconds{5};

// The rollout has stopped, and only an operator can continue it.
bool awaits_operator(const schema::Deployment& deployment) {
    const auto& groups = deployment.task_groups();
    // A system job has lost all its nodes.
    if (std::ranges::all_of(groups, [](const auto& one) { return one.desired_total() == 0; }))
        return true;
    // One group without auto_promote makes the promotion of all groups manual.
    const auto is_manual = [](const auto& one) {
        return one.desired_canaries() > 0 && !one.auto_promote();
    };
    return std::ranges::any_of(groups, model::awaits_promotion) &&
           std::ranges::any_of(groups, is_manual);
}

// Another allocation's claim "ends after ... the controller has detached it", so not while no node
// runs a plugin. The plugin's job is judged by itself.
bool lacks_plugin(const state::StateView& view, const state::AllocationRow& row) {
    if (row.client_status != state::ClientStatus::pending ||
        !row.body.task_states_contain("waits for the claim"))
        return false;
    bool has_plugin = false;
    for (const auto& node : view.tables().of<state::CsiNodes>().all())
        has_plugin |= std::ranges::any_of(node->plugins(), &schema::CsiInfo::healthy);
    return !has_plugin;
}

// A look that does not find rest counts no excuse, so it only notes them.
bool grant(JobRest::Excused& excused, const Excuse& excuse, Duration age) {
    if (age <= excuse.bound) excused.push_back(&excuse);
    return age <= excuse.bound;
}

bool blocks_start(const schema::Task& task) { return variable_of(task, blocks_start_key) == "1"; }

// The main tasks start only after a prestart task has ended.
bool awaits_endless_prestart(const NodeProcess& node, const state::AllocationRow& row) {
    const auto& tasks = group_named(*row.job, row.body.task_group())->tasks();
    return std::ranges::any_of(node.tasks.running(), [&](const RunningTask& one) {
        return one.key.allocation == row.id &&
               blocks_start(*std::ranges::find(tasks, one.key.task, &schema::Task::name));
    });
}

// A task does not run outside its schedule, nor while an operator has paused it.
bool has_paused_task(const state::AllocationRow& row, WallTime now) {
    const auto is_outside = [&](const schema::Task& task) {
        return task_model::is_outside_schedule(task, now).value_or(true);
    };
    return std::ranges::any_of(group_named(*row.job, row.body.task_group())->tasks(), is_outside) ||
           row.body.task_states_contain("force_pause");
}

// Returns when the allocation last changed, or when its longest restart delay ends.
WallTime next_run_of(const state::AllocationRow& row) {
    WallTime next{row.body.modify_time()};
    for (const schema::TaskState& task : row.body.task_states()) {
        for (const schema::TaskEvent& event : task.events())
            next = std::max(next, WallTime{event.time()} + Duration{event.start_delay()});
    }
    return next;
}

std::string unsettled(const World& world, const state::StateView& view,
                      const state::AllocationRow& row, JobRest::Excused& excused) {
    if (row.client_terminal() || (world.imported_index() > 0 && !view.node(row.node_id))) return {};
    const NodeProcess& node = world.node_with_id(row.node_id);
    if (node.lost() || world.part<LateReports>().excuses(world, row.id)) return {};
    if (row.server_terminal()) return "does not stop";
    const bool runs = row.client_status == state::ClientStatus::running;
    if (runs && node.tasks.runs_any_of(row.id)) return {};
    const WallTime now = world.wall(world.endpoint_of_node(node.number()));
    if (has_paused_task(row, now) || awaits_endless_prestart(node, row)) return {};
    const auto& tasks = group_named(*row.job, row.body.task_group())->tasks();
    const bool comes_and_goes = keeps_failing(world, *row.job) ||
                                std::ranges::any_of(tasks, &schema::Task::has_schedule) ||
                                std::ranges::any_of(tasks, blocks_start);
    if (comes_and_goes && grant(excused, excuse_named("between-runs"), now - next_run_of(row)))
        return {};
    if (lacks_plugin(view, row) &&
        grant(excused, excuse_named("no-csi-plugin"), now - next_run_of(row)))
        return {};
    return runs ? "counts as running, but has no running task"
                : "stays " + std::string{row.body.client_status()};
}

// "A failed allocation of a system job is replaced ... when the agent on its node restarts."
void forget_failures_before_restarts(const World& world, model::JobRecords& records) {
    if (records.job->type() != "system") return;
    const auto& failures = world.part<Checkers>().placements().system_failures();
    std::erase_if(records.instances, [&](const model::Instance& one) {
        const Uuid node = state::to_uuid(one->node_id());
        const auto failure = failures.find({records.job->id(), node});
        return !one.is_live() && failure != failures.end() &&
               failure->second < world.node_with_id(node).agent_started_at();
    });
}

std::string undone_obligation(const World& world, const model::Fleet& fleet,
                              model::JobRecords records, bool may_wait, JobRest::Excused& excused) {
    forget_failures_before_restarts(world, records);
    const bool is_blocked = has_blocked_evaluation(records);
    const bool is_failing = std::ranges::any_of(records.instances, [&](const model::Instance& one) {
        return one.is_wanted() && keeps_failing(world, *one.job);
    });
    bool lacks_capacity = false;
    for (const model::Obligation& obligation : model::obligations_of(fleet, records)) {
        if (is_failing && obligation.due > world.wall())
            continue;  // there is always a next attempt
        if (obligation.fit.answer == model::Fit::yes)
            return "waits for the servers to " + obligation.action;
        const std::string why = ": no node lets the servers " + obligation.action + " (" +
                                obligation.fit.obstacle + ")";
        // A deployment that has failed for lack of room has reported that wait.
        if (!may_wait && !records.awaits_room()) return "cannot be placed" + why;
        if (!is_blocked) return "lacks capacity, but has no blocked evaluation" + why;
        lacks_capacity = true;
    }
    if (!records.deployment_is("running") || awaits_operator(*records.deployment) ||
        lacks_capacity || (may_wait && is_blocked))
        return {};
    WallTime deadline{records.deployment->modify_time()};
    for (const schema::DeploymentState& group : records.deployment->task_groups())
        deadline = std::max(deadline, WallTime{group.require_progress_by()});
    const Duration age = world.wall(world.leader()->number()) - deadline;
    return is_failing && grant(excused, excuse_named("failing-rollout"), age)
               ? ""
               : "has a deployment that does not end";
}

}  // namespace

JobRest::JobRest(const World& world) : began_{world.wall()} {
    if (const ServerProcess* const server = world.most_advanced())
        first_index_ = server->view().applied_index();
}

std::string JobRest::missing_launch(const state::StateView& view, const schema::Job& job) const {
    if (!model::launches_by_time(job) || view.feature_level() < state::launches_level) return {};
    const auto due = model::launch_after(job.periodic(), began_);
    if (!due || *due - began_ > launch_horizon) return {};
    for (const auto& child : state::children_of(view.tables(), state::key_of(job))) {
        if (child->create_index() > first_index_) return {};
        if (job.periodic().prohibit_overlap() && child->status() != "dead") return {};
    }
    return "is periodic, but is not launched any more";
}

bool JobRest::is_new_launch(const World& world, const state::StateView& view,
                            const state::JobKey& key) {
    const state::JobPtr job = view.job(key);
    if (!job || job->parent_id().empty() || job->dispatched() ||
        world.wall() < began_ + launch_window)
        return false;
    // With unlimited rescheduling, each new allocation is the next attempt of the launch.
    std::uint64_t newest = 0;
    for (const auto& row : view.allocations_of(key)) {
        if (keeps_failing(world, *job)) newest = std::max(newest, row->body.create_index());
    }
    const Instant since = launches_.try_emplace({key, newest}, world.now()).first->second;
    // Launches that fail for ever pile up, so the old ones never rest together either.
    if ((job->create_index() <= first_index_ && !keeps_failing(world, *job)) ||
        world.now() - since > excuse_named("new-launch").bound)
        return false;
    excused_launches_[key] = since;
    return true;
}

std::string JobRest::first_unrest(const World& world, const state::StateView& view, bool in_full) {
    for (const auto& one : view.tables().derived.waiting_by_job.all()) {
        if (one->status() == "pending" && one->wait_until() == 0 &&
            !is_new_launch(world, view, {one->namespace_(), one->job_id()}))
            return "evaluation " + state::to_uuid(one->id()).text() + " of " + one->job_id() +
                   " is still pending";
    }
    std::optional<model::Fleet> fleet;
    const auto unrest_of = [&](const JobLoad& load, const state::JobKey& key) -> std::string {
        for (const auto& row : view.allocations_of(key)) {
            if (auto reason = load.spec ? unsettled(world, view, *row, excused_) : "";
                !reason.empty())
                return "has an allocation that " + reason;
        }
        if (!fleet) fleet = world.part<ModelReader>().fleet(view);
        return undone_obligation(world, *fleet, remembered_records(world, view, key), load.may_wait,
                                 excused_);
    };
    for (const JobLoad& load : world.scenario.jobs) {
        const state::JobPtr top = view.job(world.key_of(load.id));
        if (!top) continue;
        ++judged_jobs_;
        // Convergence counts the allocations of a job that has no file, unless its rollout failed.
        const auto deployment = view.latest_deployment(state::key_of(*top));
        if (!load.spec && !(deployment && deployment->status() == "failed")) continue;
        std::vector<state::JobPtr> jobs = state::children_of(view.tables(), state::key_of(*top));
        judged_jobs_ += jobs.size();
        jobs.push_back(top);
        for (const state::JobPtr& job : jobs) {
            if (is_as_imported(world, view, state::key_of(*job))) {
                ++imported_jobs_;
                continue;
            }
            const std::string reason = job == top && load.is_parent()
                                           ? missing_launch(view, *job)
                                           : unrest_of(load, state::key_of(*job));
            if (reason.empty() || is_new_launch(world, view, state::key_of(*job))) continue;
            return "job " + job->id() + " " + reason +
                   (in_full ? tell_job(world, view, job->id()) : "");
        }
    }
    return {};
}

std::string JobRest::missing(const World& world, const state::StateView& view, bool in_full) {
    if (!in_full && !reason_.empty() && view.applied_index() == reason_index_ &&
        world.now() < reason_expires_)
        return reason_;
    judged_jobs_ = imported_jobs_ = 0;
    excused_.clear();
    excused_launches_.clear();
    reason_index_ = view.applied_index();
    reason_expires_ = world.now() + reason_lifetime;
    return reason_ = first_unrest(world, view, in_full);
}

bool JobRest::excuses_cleanup(const World& world, const state::AllocationRow& row) {
    return row.client_status == state::ClientStatus::failed && keeps_failing(world, *row.job) &&
           group_named(*row.job, row.body.task_group())->reschedule_policy().unlimited() &&
           grant(excused_, excuse_named("between-runs"), world.wall() - next_run_of(row));
}

void JobRest::conclude(World& world) const {
    world.judge("converge", judged_jobs_ - imported_jobs_);
    world.omit("imported-waits", {judged_jobs_ - imported_jobs_, imported_jobs_});
    for (const Excuse* const excuse : excused_) world.coverage.checks.count(*excuse);
    for (std::size_t i = 0; i < excused_launches_.size(); ++i)
        world.coverage.checks.count(excuse_named("new-launch"));
}

}  // namespace drover::sim
