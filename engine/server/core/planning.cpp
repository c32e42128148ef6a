// Plans between servers: a leader hands evaluations to the scheduling workers of its followers, and
// a follower plans for its leader. Nothing rests on an answer: what does not come back in time is
// planned by the leader itself (engine/control/evaluations/lanes.hpp).
#include "engine/server/core/planning.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/server/tracking/plan_crashes.hpp"
#include "engine/server/writes/jobs/job_dry_run.hpp"

namespace drover::server {
namespace {

void job_planned(StepContext& step, OpenRequests& requests, const PlanForRequest& planned_for,
                 const schema::SchedulerOutput& output) {
    if (!requests.table().is(planned_for.request, Phase::planning)) return;
    if (output.evaluation().status() == "failed") {
        return requests.refuse(step, planned_for.request,
                               {Errc::invalid_argument, output.evaluation().status_description()});
    }
    schema::Response response = requests.new_response(step, planned_for.request);
    fill_planned(response, planned_for, output);
    const acl::Permissions& may = *requests.at(planned_for.request).caller->permissions;
    if (response.job_planned().has_annotations()) {
        auto& evicted =
            *response.mutable_job_planned()->mutable_annotations()->mutable_preempted_allocs();
        const auto is_hidden = [&may](const schema::Allocation& one) {
            return !may.allows(one.namespace_(), acl::NamespaceCapability::read_job);
        };
        evicted.erase(std::remove_if(evicted.begin(), evicted.end(), is_hidden), evicted.end());
    }
    requests.respond(step, planned_for.request, std::move(response));
}

}  // namespace

void Planning::order_plan(StepContext& step, control::Leader& leader, raft::Term term,
                          const control::PlanWanted& wanted) {
    if (auto failure = fail_if_crashing(step, step.config, *wanted.evaluation)) {
        return leader.plan_computed(wanted.work, std::move(failure));
    }
    const bool here = !wanted.worker || wanted.worker->server == step.raft.id().value();
    const std::uint32_t worker = wanted.worker ? wanted.worker->number : 0;
    if (!here) {
        const raft::RaftId server{wanted.worker->server};
        const auto known = step.raft.progress()->find(server);
        if (known == step.raft.progress()->end() || !known->second.heard_of_lately()) {
            return leader.give_up_plan(wanted.work, step.now);
        }
        step.raft.expedite_commit(raft::Index{wanted.view.applied_index()});
        return step.emit(SendMessage{
            server,
            PlanRequest{term, wanted.work, raft::Index{wanted.view.applied_index()},
                        wanted.evaluation, wanted.wall, wanted.seed, worker, wanted.nodes}});
    }
    const WorkId work = step.new_work();
    plans_.begin(work, PlanForLane{wanted.work});
    step.emit(ComputePlan{work, wanted.view, wanted.evaluation, wanted.wall, wanted.seed,
                          node_order_, worker_for(step.config, *wanted.evaluation, worker),
                          wanted.nodes});
}

void Planning::requested(const StepContext& step, raft::RaftId from, const PlanRequest& request) {
    if (request.worker >= step.config.self->schedulers()) return;
    plans_.ask(from, request);
}

void Planning::plan_for_leader(StepContext& step) {
    for (const auto& [leader, request] :
         plans_.take_due(step.raft.term(), step.view().applied_index())) {
        if (auto failure = fail_if_crashing(step, step.config, *request.evaluation)) {
            step.emit(
                SendMessage{leader, PlanResponse{request.term, request.work, std::move(failure)}});
            continue;
        }
        const WorkId work = step.new_work();
        plans_.begin(work, PlanForLeader{leader, request.term, request.work});
        step.emit(ComputePlan{
            work, step.view(), request.evaluation, request.wall, request.seed, node_order_,
            worker_for(step.config, *request.evaluation, request.worker), request.nodes});
    }
}

void Planning::plan_job(StepContext& step, OpenRequests& requests, RequestKey key) {
    SOMETIMES("server.job_planned_dry");
    const Pending& pending = requests.at(key);
    auto trial = dry_run_job(step.view(), step.state.config(), step.config, key, *pending.request,
                             step.mint());
    if (!trial) return requests.refuse(step, key, std::move(trial.error()));
    const WorkId work = step.new_work();
    plans_.begin(work, std::move(trial->purpose));
    requests.wait(key, Phase::planning);
    ComputePlan plan{work,      std::move(trial->after), std::move(trial->evaluation),
                     step.wall, step.ids.next(),         node_order_};
    if (const auto* ticket = std::get_if<Ticket>(&pending.origin)) plan.asker = *ticket;
    step.emit(std::move(plan));
}

void Planning::computed(StepContext& step, OpenRequests& requests, control::Leader* leader,
                        const PlanComputed& input) {
    const auto purpose = plans_.take(input.work);
    if (!purpose) return;
    std::visit(
        Match{[&](const PlanForLane& lane) {
                  if (leader != nullptr) leader->plan_computed(lane.work, input.output);
              },
              [&](const PlanForRequest& one) { job_planned(step, requests, one, *input.output); },
              [&](const PlanForLeader& asked) {
                  if (step.raft.term() != asked.term) return;
                  step.emit(SendMessage{asked.leader,
                                        PlanResponse{asked.term, asked.work, input.output}});
              }},
        *purpose);
}

}  // namespace drover::server
