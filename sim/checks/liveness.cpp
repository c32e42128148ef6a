#include "sim/checks/liveness.hpp"

#include <utility>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/view.hpp"
#include "sim/model/cron.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration grace_period = std::chrono::seconds{3};

std::string describe_item(const schema::Evaluation& one) {
    return "evaluation " + state::to_uuid(one.id()).text() + " of job " + one.job_id() + ", " +
           one.status() + " because of " + one.triggered_by();
}

bool has_reason(const schema::Evaluation& one) {
    return !one.triggered_by().empty() &&
           (one.status() != "blocked" || !one.status_description().empty());
}

// An agent explains a pending allocation by a description, an expected process, or a task event
// later than "Received".
bool explains_wait(const client::AllocationSummary& allocation) {
    if (!allocation.client_description.empty()) return true;
    for (const auto& task : allocation.tasks) {
        if (task.process_expected) return true;
        if (!task.state || task.state->events().empty()) continue;
        if (task.state->events().rbegin()->type() != "Received") return true;
    }
    return false;
}

std::string describe_item(const schema::Deployment& one) {
    return "the deployment of job " + one.job_id();
}

std::string describe_item(const schema::Node& one) {
    return "node " + one.name() + ", which is " + one.status() +
           (one.has_drain_strategy() ? " and draining" : "");
}

std::string describe_item(const schema::Job& one) { return "the next launch of job " + one.id(); }

template <class Visit>
void each_evaluation(const state::StateView& view, std::uint64_t after, Visit visit) {
    if (view.table_index(state::Table::evaluations) <= after) return;
    for (const auto& one : view.tables().derived.waiting_by_job.all()) visit(*one);
}

template <class Visit>
void each_rollout(const state::StateView& view, std::uint64_t after, Visit visit) {
    if (view.table_index(state::Table::deployments) <= after) return;
    const auto& active = view.tables().derived.active_deployments;
    for (auto at = active.first(); !at.at_end(); at.next()) visit(*view.deployment(at.key().id));
}

}  // namespace

std::vector<std::string> unexplained(const state::StateView& view, std::uint64_t after) {
    std::vector<std::string> found;
    each_evaluation(view, after, [&](const schema::Evaluation& one) {
        if (!has_reason(one)) found.push_back(describe_item(one));
    });
    each_rollout(view, after, [&](const schema::Deployment& one) {
        if (one.status_description().empty()) found.push_back(describe_item(one));
    });
    return found;
}

std::vector<std::string> neglected(const state::StateView& view, const control::Leader& leader,
                                   std::uint64_t after) {
    std::vector<std::string> found;
    const auto visit = [&](const auto& waiting) {
        if (!leader.looks_after(waiting)) found.push_back(describe_item(waiting));
    };
    each_evaluation(view, after, visit);
    each_rollout(view, after, visit);
    if (view.table_index(state::Table::nodes) > after) {
        for (const auto& node : view.nodes()) visit(*node);
    }
    const bool launches = state::effective_level(view.feature_level()) >= state::launches_level;
    if (launches && view.table_index(state::Table::jobs) > after) {
        for (const auto& job : view.jobs()) {
            if (model::launches_by_time(*job)) visit(*job);
        }
    }
    return found;
}

void LivenessChecker::check(World& world) {
    check_next_agent(world);
    const ServerProcess* const server = world.leader();
    const control::Leader* const leader = server == nullptr ? nullptr : server->leader_work();
    if (leader != nullptr && server->paused(world.now())) {
        for (auto& [what, one] : neglected_) one.since = world.now();
        return;
    }
    if (leader == nullptr) {
        neglected_.clear();
        return;
    }
    // Check everything again if the leader has changed or an item is still neglected: an item can
    // stay neglected without any change to its table.
    if (server->term() != term_) neglected_.clear();
    if (server->term() != term_ || !neglected_.empty()) checked_index_ = 0;
    term_ = server->term();
    if (checked_index_ < server->view().applied_index()) check_leader(world, *server, *leader);
}

void LivenessChecker::check_leader(World& world, const ServerProcess& server,
                                   const control::Leader& leader) {
    const state::StateView& view = server.view();
    world.judge("waits");
    for (const std::string& what : unexplained(view, checked_index_))
        world.fail("waits", "no reason is recorded for this wait: " + what);
    std::map<std::string, Neglected> still;
    for (std::string& what : neglected(view, leader, checked_index_)) {
        const auto previous = neglected_.find(what);
        Neglected one =
            previous != neglected_.end() ? previous->second : Neglected{world.now(), {}};
        // The leader has the whole grace period to propose the entry that ends the wait.
        if (world.now() - one.since < grace_period) one.until = server.last_index();
        still.emplace(std::move(what), one);
    }
    neglected_ = std::move(still);
    checked_index_ = view.applied_index();
    for (const auto& [what, one] : neglected_) {
        if (world.now() - one.since < grace_period || checked_index_ < one.until.value()) continue;
        world.fail("waits", "server " + std::to_string(server.number() + 1) +
                                " is the leader but does not track " + what);
    }
}

// Each call checks one node agent, in round-robin order.
void LivenessChecker::check_next_agent(World& world) {
    // Reading an agent's allocations is expensive, so a small cluster skips some turns.
    constexpr std::size_t turns_min = 30;
    const std::size_t turn = next_agent_++ % std::max(world.nodes.size(), turns_min);
    if (turn >= world.nodes.size()) return;
    const NodeProcess& node = world.nodes[turn];
    if (!node.agent_runs()) return;
    for (const auto& allocation : node.brief_allocations()) {
        const bool waits = allocation.client_status == "pending" && !allocation.stopping;
        if (waits) world.judge("waits");
        if (!waits || explains_wait(allocation)) {
            silent_.erase(allocation.id);
            continue;
        }
        const auto [since, first] = silent_.try_emplace(allocation.id, world.now());
        if (first || world.now() - since->second < std::chrono::seconds{20}) continue;
        world.fail("waits", "node " + node.id().text() + " does not report what allocation " +
                                allocation.name + " waits for");
    }
}

}  // namespace drover::sim
