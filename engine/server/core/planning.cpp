// Plans between servers: a leader hands evaluations to the scheduling workers of its followers, and
// a follower plans for its leader. Nothing rests on an answer: what does not come back in time is
// planned by the leader itself (engine/control/evaluations/lanes.hpp). See core.hpp.
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/tracking/plan_crashes.hpp"
#include "engine/state/features.hpp"

namespace drover::server {

// Whoever says that it has workers knows the messages; at this level it cannot have gone back since
// to a release that does not. The leader's own first worker is its own lane.
void Server::Core::offer_workers() {
    if (!leadership_) return;
    std::set<control::Worker> workers;
    if (view().feature_level() >= state::workers_level) {
        for (const state::ServerPtr& server : view().servers()) {
            const raft::RaftId id{server->raft_id()};
            if (!raft_.conf().contains(id) || server->departure() != schema::STAYS) continue;
            // What the table says of ourselves may be from before a restart.
            const bool here = id == raft_.id();
            const std::uint32_t count = (here ? *config_.self : *server).schedulers();
            for (std::uint32_t number = here ? 1 : 0; number < count; ++number) {
                workers.insert({number, id.value()});
            }
        }
    }
    leadership_->leader.offer(std::move(workers));
}

void Server::Core::order_plan(Step& step, const control::PlanWanted& wanted) {
    if (auto failure = fail_if_crashing(step, config_, *wanted.evaluation)) {
        return leadership_->leader.plan_computed(wanted.work, std::move(failure));
    }
    const bool here = !wanted.worker || wanted.worker->server == raft_.id().value();
    const std::uint32_t worker = wanted.worker ? wanted.worker->number : 0;
    if (!here) {
        const raft::RaftId server{wanted.worker->server};
        const auto known = raft_.progress()->find(server);
        if (known == raft_.progress()->end() || !known->second.heard_of_lately()) {
            return leadership_->leader.give_up_plan(wanted.work, step.now);
        }
        raft_.expedite_commit(raft::Index{wanted.view.applied_index()});
        return step.emit(SendMessage{
            server,
            PlanRequest{leadership_->term, wanted.work, raft::Index{wanted.view.applied_index()},
                        wanted.evaluation, wanted.wall, wanted.seed, worker, wanted.nodes}});
    }
    const WorkId work{++last_work_};
    plans_.begin(work, PlanForLane{wanted.work});
    step.emit(ComputePlan{work, wanted.view, wanted.evaluation, wanted.wall, wanted.seed,
                          node_order_, worker_for(config_, *wanted.evaluation, worker),
                          wanted.nodes});
}

void Server::Core::on(Step&, const PlanResponse& response) {
    if (leadership_ && response.term == leadership_->term) {
        SOMETIMES("server.follower_plan_arrives");
        leadership_->leader.plan_computed(response.work, response.output);
    }
}

void Server::Core::on(Step&, raft::RaftId from, const PlanRequest& request) {
    if (request.worker >= config_.self->schedulers()) return;
    plans_.ask(from, request);
}

void Server::Core::plan_for_leader(Step& step) {
    for (const auto& [leader, request] : plans_.take_due(raft_.term(), view().applied_index())) {
        if (auto failure = fail_if_crashing(step, config_, *request.evaluation)) {
            step.emit(
                SendMessage{leader, PlanResponse{request.term, request.work, std::move(failure)}});
            continue;
        }
        const WorkId work{++last_work_};
        plans_.begin(work, PlanForLeader{leader, request.term, request.work});
        step.emit(ComputePlan{work, view(), request.evaluation, request.wall, request.seed,
                              node_order_, worker_for(config_, *request.evaluation, request.worker),
                              request.nodes});
    }
}

}  // namespace drover::server
