// See lanes.hpp.
#include "engine/control/evaluations/lanes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/moves.hpp"

namespace drover::control {
namespace {

constexpr std::size_t committing_max = 16;

// Not where the job is gone: what is left to do then needs no place, and is soon done.
bool suits_part(const state::StateView& view, const schema::Evaluation& evaluation) {
    const state::JobPtr job = view.job(job_of(evaluation));
    if (!job || !scheduler::suits_part(*job)) return false;
    if (view.tables().of<state::Moves>().empty()) return true;
    // The target of a move may be in another part.
    for (const state::AllocationPtr& row : view.allocations_of(job_of(evaluation))) {
        const auto move = view.find<state::Moves>(row->id);
        if (move && state::is_open(*move)) return false;
    }
    return true;
}

void add_evaluation(schema::PlanResult& result, schema::Evaluation evaluation,
                    std::uint64_t view_index, const Mint& mint) {
    if (evaluation.snapshot_index() == 0) evaluation.set_snapshot_index(view_index);
    if (evaluation.create_time() == 0) evaluation.set_create_time(mint.wall.value());
    evaluation.set_modify_time(mint.wall.value());
    *result.add_evaluations() = std::move(evaluation);
}

// Jobs that lose something to this plan are looked at again.
void add_preemption_evaluations(schema::PlanResult& result, const state::StateView& view,
                                const Mint& mint) {
    std::set<state::JobKey> jobs;
    for (const auto& group : result.plan().preemptions()) {
        for (const auto& allocation : group.allocations()) {
            const auto row = view.allocation(state::to_uuid(allocation.id()));
            if (row) jobs.insert(state::key_of(*row->job));
        }
    }
    for (const state::JobKey& key : jobs) {
        if (const state::JobPtr job = view.job(key)) {
            SOMETIMES("control.preempted_job_evaluated");
            *result.add_evaluations() = new_evaluation(mint, *job, "preemption");
        }
    }
}

// Nothing to place or stop: only the evaluations change.
EntryPtr seal_result(schema::PlanResult result, const Mint& mint) {
    auto entry = new_entry(mint);
    if (changes_nothing(result.plan())) {
        *entry->mutable_upsert_evaluations()->mutable_evaluations() =
            std::move(*result.mutable_evaluations());
    } else {
        *entry->mutable_apply_plan() = std::move(result);
    }
    seal(*entry);
    return entry;
}

schema::Evaluation out_of_attempts(const schema::Evaluation& evaluation, const Mint& mint) {
    schema::Evaluation blocked = new_evaluation(
        mint, {job_of(evaluation), evaluation.priority(), evaluation.type(), "max-plan-attempts"});
    blocked.set_job_modify_index(evaluation.job_modify_index());
    blocked.set_status("blocked");
    blocked.set_status_description("created due to placement conflicts");
    blocked.set_previous_eval(evaluation.id());
    blocked.set_escaped_computed_class(true);
    return blocked;
}

}  // namespace

bool worth_planning(const state::EvaluationPtr& evaluation) {
    return evaluation && is_waiting(*evaluation);
}

std::uint32_t Lanes::attempts_max(const schema::Evaluation& evaluation) const {
    const bool batch = evaluation.type() == "batch" || evaluation.type() == "sysbatch";
    return batch ? config_.batch_plan_attempts : config_.service_plan_attempts;
}

Duration Lanes::patience_with(const Run& run) const {
    return run.worker ? config_.worker_timeout : config_.evaluation_nack_timeout;
}

bool Lanes::leader_is_idle() const {
    return std::ranges::none_of(planning_, [](const auto& one) { return !one.second.worker; });
}

bool Lanes::may_take_up(const Broker& broker, const state::StateView& applied, Instant now) const {
    const bool idle = leader_is_idle();
    if (idle && !again_.empty()) return true;
    if (committing_.size() >= committing_max || !broker.has_work()) return false;
    return idle ||
           (workers_.idle(applied.node_count(), now) && suits_part(applied, *broker.first()));
}

EvaluationPtr Lanes::upcoming(const Broker& broker) const {
    return leader_is_idle() && !again_.empty() ? again_.front().evaluation : broker.first();
}

std::optional<PlanWanted> Lanes::take_up(Broker& broker, const state::StateView& future,
                                         Moment moment, Prng& prng) {
    const std::size_t nodes = future.node_count();
    Run run;
    if (leader_is_idle()) {
        if (!again_.empty()) {
            SOMETIMES("control.plan_repeated");
            run = std::move(again_.front());
            again_.pop_front();
            return start(std::move(run), future, moment, prng);
        }
        run.evaluation = next(broker, future, moment.now, false);
        if (!run.evaluation) return std::nullopt;
        if (suits_part(future, *run.evaluation)) run.nodes = workers_.left_to_leader(nodes);
    } else {
        const auto idle = workers_.idle(nodes, moment.now);
        if (!idle) return std::nullopt;
        run.evaluation = next(broker, future, moment.now, true);
        if (!run.evaluation) return std::nullopt;
        run.nodes = idle->nodes;
        run.worker = idle->worker;
        workers_.begin(idle->worker);
    }
    drop(job_of(*run.evaluation));
    return start(std::move(run), future, moment, prng);
}

// In the order of service: what must wait for the leader's lane is not overtaken by what need not.
EvaluationPtr Lanes::next(Broker& broker, const state::StateView& future, Instant now,
                          bool for_part) {
    while (committing_.size() < committing_max && broker.has_work()) {
        const Uuid id = id_of(*broker.first());
        EvaluationPtr latest = future.evaluation(id);
        const bool needed = worth_planning(latest);
        if (needed && for_part && !suits_part(future, *latest)) return nullptr;
        static_cast<void>(broker.dequeue(now));
        if (needed) return latest;
        broker.remove(id);
    }
    return nullptr;
}

PlanWanted Lanes::start(Run run, const state::StateView& future, Moment moment, Prng& prng) {
    run.view = future;
    run.since = moment.now;
    const Run& started = planning_[++last_work_] = std::move(run);
    return {last_work_,  future,        started.evaluation, moment.wall,
            prng.next(), started.nodes, started.worker};
}

Lanes::Run Lanes::end(std::map<std::uint64_t, Run>::iterator planned) {
    ENSURE(planned != planning_.end());
    Run run = std::move(planned->second);
    planning_.erase(planned);
    if (run.worker) workers_.end(*run.worker);
    return run;
}

void Lanes::again_on_all_nodes(Run run) {
    run.nodes = {};
    run.worker.reset();
    run.view = state::StateView{};  // it holds all that there was when it was taken
    again_.push_back(std::move(run));
}

// One plan for a job at a time. The broker knows that, but it also hands out again what took too
// long, and then the first plan must not come in beside the second.
void Lanes::drop(const JobKey& job) {
    const auto same = [&](const Run& run) { return job_of(*run.evaluation) == job; };
    std::erase_if(again_, same);
    for (auto at = planning_.begin(); at != planning_.end();) {
        const auto run = at++;
        if (same(run->second)) static_cast<void>(end(run));
    }
}

// True where another lane was quicker on one of the nodes: then the plan came late, and is not to
// be counted as one that cannot succeed; nor is the node to blame.
bool Lanes::note_refusals(const CheckedPlan& checked, const Run& run,
                          const state::StateView& future) {
    bool overtaken = checked.overtaken;
    for (const auto& refusal : checked.refusals) {
        if (run.view.usage(refusal.node) != future.usage(refusal.node)) {
            overtaken = true;
        } else {
            refusing_.push_back(refusal.node);
        }
    }
    return overtaken;
}

std::vector<EntryPtr> Lanes::plan_computed(std::uint64_t work,
                                           const schema::SchedulerOutput& output,
                                           const state::StateView& future, const Mint& mint) {
    const auto planned = planning_.find(work);
    if (planned == planning_.end()) return {};
    Run run = end(planned);
    if (!run.nodes.is_all() && !scheduler::placed_all(output)) {
        SOMETIMES("control.partial_fleet_too_small");
        again_on_all_nodes(std::move(run));
        return {};
    }
    const Uuid evaluation_id = id_of(*run.evaluation);
    schema::PlanResult result;
    CheckedPlan checked = check_plan(future, output.plan(), run.view.applied_index());
    const bool overtaken = note_refusals(checked, run, future);
    const bool progress = !changes_nothing(checked.plan);
    *result.mutable_plan() = std::move(checked.plan);
    run.attempts = progress ? 0 : run.attempts + (overtaken ? 0 : 1);
    const bool given_up = !checked.complete() && run.attempts >= attempts_max(*run.evaluation);
    // Later looks that the plan's rows refer to are stored with any part of it; what remains
    // blocked is known only when nothing was refused.
    for (const auto& created : output.created()) {
        if (checked.complete() || created.status() == "pending") {
            add_evaluation(result, created, run.view.applied_index(), mint);
        }
    }
    add_preemption_evaluations(result, future, mint);
    if (!checked.complete() && !given_up) {
        SOMETIMES("control.plan_partly_committed");
        again_on_all_nodes(std::move(run));
        if (!progress) return {};
        result.set_refresh_index(future.applied_index());
        return {seal_result(std::move(result), mint)};
    }
    schema::Evaluation finished = output.evaluation();
    if (given_up) {
        schema::Evaluation blocked = out_of_attempts(finished, mint);
        finished.set_status("failed");
        finished.set_status_description("maximum attempts reached (" +
                                        std::to_string(run.attempts) + ")");
        finished.set_blocked_eval(blocked.id());
        add_evaluation(result, std::move(blocked), run.view.applied_index(), mint);
    }
    finished.set_snapshot_index(run.view.applied_index());
    add_evaluation(result, std::move(finished), run.view.applied_index(), mint);
    const EntryPtr entry = seal_result(std::move(result), mint);
    committing_[state::to_uuid(entry->request_id())] = evaluation_id;
    return {entry};
}

void Lanes::applied(const Uuid& request) { committing_.erase(request); }

std::optional<Uuid> Lanes::refused(const Uuid& request) {
    const auto found = committing_.find(request);
    if (found == committing_.end()) return std::nullopt;
    const Uuid evaluation = found->second;
    committing_.erase(found);
    return evaluation;
}

void Lanes::stop(Broker& broker) {
    for (const Run& run : again_) broker.put_back(id_of(*run.evaluation));
    again_.clear();
    while (!planning_.empty()) broker.put_back(id_of(*end(planning_.begin()).evaluation));
}

void Lanes::pass_time(Instant now) {
    for (auto at = planning_.begin(); at != planning_.end();) {
        const auto planned = at++;
        if (now < planned->second.since + patience_with(planned->second)) continue;
        give_up(planned->first, now);
    }
}

void Lanes::give_up(std::uint64_t work, Instant now) {
    Run run = end(planning_.find(work));
    if (!run.worker) return;
    workers_.give_up(*run.worker, now);
    again_on_all_nodes(std::move(run));
}

std::optional<Instant> Lanes::next_deadline() const {
    std::optional<Instant> next;
    for (const auto& [work, run] : planning_) {
        const Instant overdue = run.since + patience_with(run);
        next = next ? std::min(*next, overdue) : overdue;
    }
    return next;
}

bool Lanes::working_on(const Uuid& evaluation) const {
    const auto is_it = [&](const Run& run) { return id_of(*run.evaluation) == evaluation; };
    return std::ranges::any_of(planning_, is_it, &decltype(planning_)::value_type::second) ||
           std::ranges::any_of(again_, is_it) ||
           std::ranges::any_of(committing_,
                               [&](const auto& pair) { return pair.second == evaluation; });
}

}  // namespace drover::control
