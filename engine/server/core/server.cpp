// The value around the core: what it means to copy a server. See server.hpp.
#include "engine/server/server.hpp"

#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/scheduler/placement/failed_plan.hpp"
#include "engine/scheduler/placement/plan_memory.hpp"
#include "engine/scheduler/plan.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/server/core/core.hpp"
#include "engine/state/query/query.hpp"
#include "engine/views/answer.hpp"

namespace drover::server {

Result<Server> Server::recover(Config config, DurableState durable, Instant now,
                               std::uint64_t seed) {
    auto core = Core::recover(std::move(config), std::move(durable), now, seed);
    if (!core) return tl::unexpected{core.error()};
    return Server{std::move(*core)};
}

Server::Server(std::unique_ptr<Core> core) : core_{std::move(core)} {}
Server::Server(const Server& other) : core_{std::make_unique<Core>(*other.core_)} {}
Server::Server(Server&&) noexcept = default;
Server& Server::operator=(const Server& other) {
    if (this != &other) core_ = std::make_unique<Core>(*other.core_);
    return *this;
}
Server& Server::operator=(Server&&) noexcept = default;
Server::~Server() = default;

void Server::step(Instant now, WallTime wall, std::vector<Input> inputs,
                  std::vector<Effect>& effects) {
    core_->step(now, wall, inputs, effects);
}

void Server::step_one(Instant now, WallTime wall, const Input& input,
                      std::vector<Effect>& effects) {
    core_->step(now, wall, {&input, 1}, effects);
}

std::optional<Instant> Server::next_deadline() const { return core_->next_deadline(); }
const raft::Raft& Server::raft() const { return core_->raft(); }
const state::StateView& Server::view() const { return core_->view(); }
schema::RaftState Server::raft_state() const { return core_->raft_state(); }
bool Server::leads() const { return core_->leader_work() != nullptr; }
bool Server::halted() const { return core_->halted(); }
bool Server::wants_to_return() const { return core_->wants_to_return(); }
const control::Leader* Server::leader_work() const { return core_->leader_work(); }

namespace {

// A response in an arena can borrow rows, and a list in it is quicker to fill and to free. Other
// responses move their parts in, which an arena would turn into copies.
std::shared_ptr<schema::Response> new_response_for(const schema::Query& query) {
    if (!query.has_job() && !query.has_job_stubs()) return std::make_shared<schema::Response>();
    google::protobuf::ArenaOptions options;
    options.start_block_size = query.has_job() ? 512 : 4096;
    options.max_block_size = 65536;
    const auto arena = std::make_shared<google::protobuf::Arena>(options);
    return {arena, google::protobuf::Arena::CreateMessage<schema::Response>(arena.get())};
}

}  // namespace

ResponsePtr answer(const AnswerQuery& query, state::QueryBudget* budget) {
    const auto response = new_response_for(query.request->query());
    if (query.file) {
        response->set_snapshot_file(snapshot_file(*query.file));
        response->set_index(query.view.applied_index());
    } else if (query.events) {
        state::fill_events(*query.events, namespace_of(*query.request), query.request->query(),
                           query.caller.get(), *response);
    } else if (query.request->query().has_rebalance_plan()) {
        views::answer_rebalance_plan({query.view, namespace_of(*query.request),
                                      query.request->query(), query.caller.get(), nullptr, budget},
                                     *response);
    } else if (query.request->query().has_view()) {
        views::answer({query.view, namespace_of(*query.request), query.request->query(),
                       query.caller.get(), query.zones.get(), budget},
                      *response);
    } else {
        state::query(query.view, namespace_of(*query.request), query.request->query(), *response,
                     query.caller.get(), budget);
    }
    if (query.caller) response->set_caller(query.caller->name);
    response->set_request_id(query.request->request_id());
    response->set_last_contact_ns(query.last_contact.count());
    response->set_known_leader(query.known_leader);
    return response;
}

Planner::Planner()
    : all_nodes_{std::make_unique<scheduler::PlanMemory>()},
      some_nodes_{std::make_unique<scheduler::PlanMemory>()} {}
Planner::Planner(Planner&&) noexcept = default;
Planner& Planner::operator=(Planner&&) noexcept = default;
Planner::~Planner() = default;

std::shared_ptr<const schema::SchedulerOutput> Planner::compute(const ComputePlan& plan) {
    return compute(plan, {});
}

std::shared_ptr<const schema::SchedulerOutput> Planner::compute(const ComputePlan& plan,
                                                                std::function<bool()> cancelled) {
    const auto failed = [&plan](std::string description) {
        return std::make_shared<const schema::SchedulerOutput>(
            scheduler::failed_plan(*plan.evaluation, plan.wall, std::move(description)));
    };
    if (cancelled && cancelled()) return failed("planning was cancelled");
    // An earlier release may have stored a job that is beyond a limit. Stopping it takes no more
    // work than it has allocations.
    const state::JobPtr job =
        plan.view.job({plan.evaluation->namespace_(), plan.evaluation->job_id()});
    if (job && !job->stop()) {
        if (auto within = jobspec::check_workload(*job, plan.view.node_count()); !within) {
            return failed("the job is too large to plan, and its allocations stay as they are: " +
                          within.error().message);
        }
    }
    scheduler::PlanInputs inputs;
    inputs.cancelled = std::move(cancelled);
    inputs.wall = plan.wall;
    inputs.seed = plan.seed;
    inputs.order = plan.order;
    inputs.nodes = plan.nodes;
    inputs.annotate = plan.evaluation->annotate_plan();
    scheduler::take_configuration(inputs, plan.view, *plan.evaluation);
    scheduler::PlanMemory& memory = plan.nodes.is_all() ? *all_nodes_ : *some_nodes_;
    if (is_forced(FaultSite::scheduler_forgets)) memory = {};
    return std::make_shared<const schema::SchedulerOutput>(
        scheduler::plan(plan.view, *plan.evaluation, inputs, memory));
}

}  // namespace drover::server
