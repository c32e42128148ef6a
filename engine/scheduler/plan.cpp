#include "engine/scheduler/plan.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/placement/annotations.hpp"
#include "engine/scheduler/placement/failed_plan.hpp"
#include "engine/scheduler/placement/placer.hpp"
#include "engine/scheduler/placement/spread_survivors.hpp"
#include "engine/scheduler/reconcile/job_to_place.hpp"
#include "engine/scheduler/reconcile/reconcile.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/scheduler/reconcile/updates.hpp"
#include "engine/scheduler/system/system_plan.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/surge.hpp"
#include "engine/schema/pairs.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/follow_up.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::scheduler {
namespace {

bool is_known_trigger(const std::string& trigger) {
    static constexpr std::string_view known[]{
        "job-register",      "job-deregister",     "periodic-job",
        "node-drain",        "node-update",        "alloc-stop",
        "rolling-update",    "deployment-watcher", "failed-follow-up",
        "max-plan-attempts", "alloc-failure",      "queued-allocs",
        "preemption",        "job-scaling",        "max-disconnect-timeout",
        "reconnect",         "alloc-reschedule",   "surge",
        "rebalance"};
    return std::find(std::begin(known), std::end(known), trigger) != std::end(known);
}

// An evaluation can outlive its job, and meet one of another type that has the same id.
const std::string& scheduler_type(const state::JobPtr& job, const schema::Evaluation& evaluation) {
    return job ? job->type() : evaluation.type();
}

// One evaluation of a service or batch job, from the view to the output.
class Run {
public:
    Run(const state::StateView& view, const schema::Evaluation& evaluation,
        const PlanInputs& inputs, PlanMemory& memory)
        : memory_{memory},
          view_{view},
          evaluation_{evaluation},
          inputs_{inputs},
          key_{evaluation.namespace_(), evaluation.job_id()},
          job_{job_to_place(view, key_, evaluation)},
          ids_{Prng{inputs.seed}.stream("ids")},
          writer_{evaluation, inputs.wall} {}

    schema::SchedulerOutput run();

private:
    [[nodiscard]] ReconcileInputs reconcile_inputs();
    void note_awaited_clients(ReconcileInputs& inputs) const;
    [[nodiscard]] Reconciliation reconcile_within_budget(ReconcileInputs& inputs);
    void note_looks(ReconcileInputs& inputs) const;
    void note_moving(ReconcileInputs& inputs) const;
    void write_stops(const ReconcileInputs& inputs, Reconciliation& result);
    void write_updates(const Reconciliation& result);
    void place(Reconciliation& result);
    void block(const Placer& placer);
    void finish(Reconciliation& result);

    PlanMemory& memory_;
    const state::StateView& view_;
    const schema::Evaluation& evaluation_;
    const PlanInputs& inputs_;
    state::JobKey key_;
    state::JobPtr job_;
    Prng ids_;
    PlanWriter writer_;
    schema::SchedulerOutput output_;
    GroupShapes shapes_;
    std::string failure_;  // why placing was given up; empty if it was not
};

ReconcileInputs Run::reconcile_inputs() {
    ReconcileInputs inputs;
    inputs.job = job_;
    inputs.key = key_;
    inputs.batch = evaluation_.type() == "batch";
    for (const auto& row : view_.allocations_of(key_)) inputs.allocations.push_back(row);
    inputs.tainted = tainted_nodes(view_, inputs.allocations);
    if (!inputs.batch) inputs.deployment = view_.latest_deployment(key_);
    inputs.evaluation_id = state::to_uuid(evaluation_.id());
    inputs.priority = evaluation_.priority();
    inputs.now = inputs_.wall;
    if (job_ != nullptr && !job_->stop()) {
        for (const auto& group : job_->task_groups()) {
            if (inputs.allocations.empty()) break;  // the shapes serve only to judge those
            shapes_.emplace(group.name(), shape_of(job_, group, inputs_));
        }
        inputs.updates =
            UpdateDecisions{view_, evaluation_, inputs.allocations, shapes_, inputs_.wall}.decide();
        if (!inputs.batch) {
            inputs.survivors_first = [this](const std::string& group, auto rows) {
                if (!rows.empty()) put_survivors_first(view_, shapes_.at(group), rows);
            };
        }
        note_awaited_clients(inputs);
        note_looks(inputs);
        if (schema::has_surge(*job_)) note_moving(inputs);
        if (!inputs.allocations.empty()) inputs.versions = {view_, job_};
    }
    return inputs;
}

// What was lost was given the time to be stopped by its client, and that is not over. A wrong clock
// may end this delay early. The replacement then waits on its node (state/start_waits.hpp).
void Run::note_awaited_clients(ReconcileInputs& inputs) const {
    for (const auto& row : inputs.allocations) {
        if (!state::needs_fence(*row)) continue;
        const auto follow_up = state::pending_follow_up(view_, *row);
        const bool waits = follow_up && follow_up->triggered_by() == "alloc-failure" &&
                           follow_up->id() != evaluation_.id() &&
                           WallTime{follow_up->wait_until()} > inputs_.wall;
        if (waits) inputs.awaited.emplace(row->body.task_group());
    }
}

void Run::note_looks(ReconcileInputs& inputs) const {
    const bool anyone_waits =
        std::any_of(inputs.allocations.begin(), inputs.allocations.end(), [](const auto& row) {
            if (failed_in_drain(*row) || state::is_unhealthy_surge(*row)) return true;
            return !row->server_terminal() && (row->client_status == state::ClientStatus::unknown ||
                                               row->client_status == state::ClientStatus::failed);
        });
    if (!anyone_waits) return;
    for (const auto& one : view_.waiting_evaluations_of(key_)) {
        const WallTime at{one->wait_until()};
        const bool will_come = one->status() == "pending" && one->id() != evaluation_.id();
        if (will_come && at > inputs.now) inputs.looks.add(at);
    }
}

void Run::note_moving(ReconcileInputs& inputs) const {
    for (const auto& row : inputs.allocations) {
        if (row->terminal()) continue;
        const bool moves = state::is_surge(*row) ? state::is_on_draining_node(view_, *row)
                                                 : state::moves_by_surge(view_, job_, *row);
        if (moves) inputs.moving.insert(row->id);
    }
}

// Allocations that are stopped anyway use no budget, and only a first run tells which these are.
Reconciliation Run::reconcile_within_budget(ReconcileInputs& inputs) {
    auto result = reconcile(inputs, ids_);
    if (result.destructive.empty() || inputs.batch) return result;
    std::set<Uuid> stopped;
    for (const Stop& stop : result.stops) stopped.insert(stop.allocation->id);
    inputs.budget = {view_, job_, state::Disruption::update, stopped};
    // The first run's choice stands if nothing is out of service, which is the usual case.
    const auto is_free = [&](const Placement& one) { return !inputs.budget.user(one.group); };
    const auto serves = [&](const auto& one) {
        return one.second != Update::destructive || !view_.allocation(one.first)->terminal();
    };
    if (result.place.empty() && std::ranges::all_of(result.destructive, is_free) &&
        std::ranges::all_of(inputs.updates, serves))
        return result;
    return reconcile(inputs, ids_);
}

void Run::write_stops(const ReconcileInputs& inputs, Reconciliation& result) {
    for (const auto& row : inputs.allocations) {
        if (!row->server_terminal() || !is_cut_off(*row, inputs.tainted)) continue;
        writer_.stop({row, "alloc is lost since its node is down", "lost", {}});
    }
    for (auto& stop : result.stops) {
        if (stop.client_status.empty() && is_cut_off(*stop.allocation, inputs.tainted)) {
            stop.client_status = "lost";
        }
        writer_.stop(stop);
    }
}

void Run::write_updates(const Reconciliation& result) {
    const bool active = result.current && is_active(*result.current);
    for (const auto& row : result.in_place) {
        auto copy = told_of_version(*row, shapes_.find(row->body.task_group())->second, evaluation_,
                                    inputs_.wall);
        const std::string deployment = active ? result.current->id() : std::string{};
        if (copy.deployment_id() != deployment) {
            copy.set_deployment_id(deployment);
            copy.clear_deployment_status();
        }
        writer_.place(std::move(copy));
    }
    for (const auto& [id, note] : result.notes) writer_.note(note);
}

void Run::place(Reconciliation& result) {
    auto& evaluation = *output_.mutable_evaluation();
    std::map<std::string, std::int64_t> queued;
    if (job_ != nullptr && !job_->stop()) {
        for (const auto& group : job_->task_groups()) queued[group.name()] = 0;
    }
    if (!result.place.empty() || !result.destructive.empty()) {
        const Placer::Inputs inputs{view_, evaluation_, inputs_, job_};
        Placer placer{inputs, result, writer_, ids_, memory_};
        placer.place_all();
        failure_ = placer.budget().failure();
        for (const auto& [group, count] : placer.queued()) queued[group] = count;
        for (const auto& [group, count] : placer.preempted()) {
            result.desired[group].set_preemptions(count);
        }
        for (const auto& [group, metrics] : placer.failed()) {
            auto& pair = *evaluation.add_failed_tg_allocs();
            pair.set_key(group);
            *pair.mutable_value() = metrics;
        }
        if (!placer.failed().empty()) block(placer);
        // While there is still no room, a new deployment would only fail like the last one. A
        // replacement that keeps its version needs one too: it has put off its group's update.
        if (result.follows_lack_of_room && !placer.failed().empty() && !placer.has_placed() &&
            result.in_place.empty()) {
            result.create = false;
            result.current.reset();
        }
    }
    schema::add_pairs(*evaluation.mutable_queued_allocations(), queued);
}

void Run::block(const Placer& placer) {
    schema::Evaluation& blocked =
        writer_.wait_for_room(output_, view_, *job_, evaluation_.status() == "blocked", ids_);
    placer.quota().mark_blocked(blocked);
    output_.mutable_evaluation()->set_quota_limit_reached(blocked.quota_limit_reached());
    // What waits for a feature level has learnt nothing lasting about the classes of nodes.
    const auto asks_cores = [](const auto& group) { return !core_requests(group).empty(); };
    const bool escaped = placer.escaped() ||
                         (!inputs_.cores && std::ranges::any_of(job_->task_groups(), asks_cores));
    blocked.set_escaped_computed_class(escaped);
    if (escaped) return;
    schema::add_pairs(*blocked.mutable_class_eligibility(), placer.class_eligibility());
}

void Run::finish(Reconciliation& result) {
    auto& plan = *output_.mutable_plan();
    writer_.finish(plan, view_, job_);
    for (const Uuid& id : result.takeovers) plan.add_takeovers(id.raw());
    if (result.create && result.resumes) SOMETIMES("scheduler.rollout_finds_room");
    if (result.create) *plan.mutable_deployment() = *result.current;
    for (auto& update : result.deployment_updates)
        *plan.add_deployment_updates() = std::move(update);

    auto& evaluation = *output_.mutable_evaluation();
    if (result.current && is_active(*result.current)) {
        evaluation.set_deployment_id(result.current->id());
    } else if (result.current && result.withholds && evaluation_.triggered_by() == "job-register") {
        // `job run` then reports the failed deployment instead of a success.
        evaluation.set_deployment_id(result.current->id());
    } else if (job_ && evaluation_.triggered_by() == "job-register") {
        // levant waits for this id also where the job was unchanged and is deployed already.
        const auto done = view_.latest_deployment(state::key_of(*job_));
        if (done && done->status() == "successful" && done->job_version() == job_->version() &&
            done->job_create_index() == job_->create_index())
            evaluation.set_deployment_id(done->id());
    }
    for (auto& follow_up : result.follow_ups) {
        follow_up.set_previous_eval(evaluation_.id());
        follow_up.set_create_time(inputs_.wall.value());
        follow_up.set_modify_time(inputs_.wall.value());
        evaluation.set_next_eval(follow_up.id());
        *output_.add_created() = std::move(follow_up);
    }
    annotate_evaluation(evaluation, result.desired, view_);
    if (!inputs_.annotate) return;
    auto& annotations = *output_.mutable_annotations();
    for (auto& [group, desired] : result.desired) {
        desired.set_group(group);
        *annotations.add_desired_tg_updates() = desired;
    }
    annotate_preemptions(annotations, plan, view_);
}

schema::SchedulerOutput Run::run() {
    *output_.mutable_evaluation() = writer_.completed(view_);
    auto inputs = reconcile_inputs();
    // A dry run shows what the evaluation after the end of the surges would do.
    auto ended = inputs_.annotate ? std::nullopt : end_surges(inputs, ids_);
    auto result = ended ? std::move(*ended) : reconcile_within_budget(inputs);
    write_stops(inputs, result);
    write_updates(result);
    place(result);
    if (!failure_.empty()) return failed_plan(evaluation_, inputs_.wall, failure_);
    finish(result);
    return std::move(output_);
}

}  // namespace

void take_configuration(PlanInputs& inputs, const state::StateView& view,
                        const schema::Evaluation& evaluation) {
    const state::JobPtr job = view.job({evaluation.namespace_(), evaluation.job_id()});
    const auto configuration =
        state::effective_scheduler_configuration(view, job ? job->node_pool() : "");
    const std::string& type = scheduler_type(job, evaluation);
    const auto& preemption = configuration.preemption_config();
    inputs.algorithm =
        configuration.scheduler_algorithm() == "spread" ? Algorithm::spread : Algorithm::binpack;
    inputs.memory_oversubscription = configuration.memory_oversubscription_enabled();
    inputs.batches = view.feature_level() >= state::batches_level;
    inputs.compact_ports = view.feature_level() >= state::compact_ports_level;
    // Below that level nothing is taken from anyone, whoever leads.
    if (view.feature_level() < state::scheduler_level) return;
    inputs.system_rollouts = true;
    inputs.cores = true;
    inputs.preemption = (type == "service" && preemption.service_scheduler_enabled()) ||
                        (type == "batch" && preemption.batch_scheduler_enabled()) ||
                        (type == "system" && preemption.system_scheduler_enabled()) ||
                        (type == "sysbatch" && preemption.sys_batch_scheduler_enabled());
}

schema::SchedulerOutput plan(const state::StateView& view, const schema::Evaluation& evaluation,
                             const PlanInputs& inputs) {
    PlanMemory memory;
    return plan(view, evaluation, inputs, memory);
}

schema::SchedulerOutput plan(const state::StateView& view, const schema::Evaluation& evaluation,
                             const PlanInputs& inputs, PlanMemory& memory) {
    const bool per_node = evaluation.type() == "system" || evaluation.type() == "sysbatch";
    if (!per_node && evaluation.type() != "service" && evaluation.type() != "batch") {
        return failed_plan(evaluation, inputs.wall,
                           "evaluation.type is \"" + evaluation.type() +
                               "\"; this release schedules service, batch, system and sysbatch");
    }
    if (!is_known_trigger(evaluation.triggered_by())) {
        return failed_plan(
            evaluation, inputs.wall,
            "scheduler cannot handle '" + evaluation.triggered_by() + "' evaluation reason");
    }
    const state::JobPtr job = view.job({evaluation.namespace_(), evaluation.job_id()});
    // The deployment and the follow-ups of a plan inherit the evaluation's type and priority. An
    // evaluation that is older than the job's version must not pass on those of an earlier one.
    const bool is_older = job && evaluation.create_index() != 0 &&
                          evaluation.create_index() < job->job_modify_index();
    const std::int32_t priority = is_older ? job->priority() : evaluation.priority();
    if (scheduler_type(job, evaluation) != evaluation.type() || priority != evaluation.priority()) {
        schema::Evaluation current = evaluation;
        current.set_type(job->type());
        current.set_priority(priority);
        return plan(view, current, inputs, memory);
    }
    if (per_node) return plan_system_job(view, evaluation, inputs);
    return Run{view, evaluation, inputs, memory}.run();
}

}  // namespace drover::scheduler
