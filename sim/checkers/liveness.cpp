#include "sim/checkers/liveness.hpp"

#include <utility>

#include "engine/control/leader.hpp"
#include "engine/cron/schedule.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/view.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration patience = std::chrono::seconds{3};

std::string tell(const schema::Evaluation& one) {
    return "evaluation " + state::to_uuid(one.id()).text() + " of job " + one.job_id() + ", " +
           one.status() + " because of " + one.triggered_by();
}

bool says_why(const schema::Evaluation& one) {
    return !one.triggered_by().empty() &&
           (one.status() != "blocked" || !one.status_description().empty());
}

// An agent that is at something says what: its last word is not that it has heard of the task.
bool says_what_it_waits_for(const client::AllocationSummary& allocation) {
    if (!allocation.client_description.empty()) return true;
    for (const auto& task : allocation.tasks) {
        if (task.process_expected) return true;
        if (!task.state || task.state->events().empty()) continue;
        if (task.state->events().rbegin()->type() != "Received") return true;
    }
    return false;
}

std::string tell(const schema::Deployment& one) { return "the rollout of job " + one.job_id(); }

std::string tell(const schema::Node& one) {
    return "node " + one.name() + ", which is " + one.status() +
           (one.has_drain_strategy() ? " and drains" : "");
}

std::string tell(const schema::Job& one) { return "the next launch of job " + one.id(); }

template <class Look>
void each_evaluation(const state::StateView& view, std::uint64_t after, Look look) {
    if (view.table_index(state::Table::evaluations) <= after) return;
    for (const auto& one : view.tables().derived.waiting_by_job.all()) look(*one);
}

template <class Look>
void each_rollout(const state::StateView& view, std::uint64_t after, Look look) {
    if (view.table_index(state::Table::deployments) <= after) return;
    const auto& active = view.tables().derived.active_deployments;
    for (auto at = active.first(); !at.at_end(); at.next()) look(*view.deployment(at.key().id));
}

}  // namespace

std::vector<std::string> unexplained(const state::StateView& view, std::uint64_t after) {
    std::vector<std::string> found;
    each_evaluation(view, after, [&](const schema::Evaluation& one) {
        if (!says_why(one)) found.push_back(tell(one));
    });
    each_rollout(view, after, [&](const schema::Deployment& one) {
        if (one.status_description().empty()) found.push_back(tell(one));
    });
    return found;
}

std::vector<std::string> neglected(const state::StateView& view, const control::Leader& leader,
                                   std::uint64_t after) {
    std::vector<std::string> found;
    const auto look = [&](const auto& waiting) {
        if (!leader.looks_after(waiting)) found.push_back(tell(waiting));
    };
    each_evaluation(view, after, look);
    each_rollout(view, after, look);
    if (view.table_index(state::Table::nodes) > after) {
        for (const auto& node : view.nodes()) look(*node);
    }
    const bool launches = state::effective_level(view.feature_level()) >= 2;
    if (launches && view.table_index(state::Table::jobs) > after) {
        for (const auto& job : view.jobs()) {
            if (cron::is_launched_by_time(*job)) look(*job);
        }
    }
    return found;
}

void Waits::look(World& world) {
    look_at_agent(world);
    const ServerProcess* const server = world.leader();
    const control::Leader* const leader = server == nullptr ? nullptr : server->leader_work();
    if (leader == nullptr) {
        neglected_.clear();
        return;
    }
    // Another leader may look after other things, and what one neglects stays without any change.
    if (server->term() != term_) neglected_.clear();
    if (server->term() != term_ || !neglected_.empty()) judged_index_ = 0;
    term_ = server->term();
    if (judged_index_ < server->view().applied_index()) look_at_leader(world, *server, *leader);
}

void Waits::look_at_leader(World& world, const ServerProcess& server,
                           const control::Leader& leader) {
    const state::StateView& view = server.view();
    for (const std::string& what : unexplained(view, judged_index_))
        world.fail("waits", "nothing says why it waits: " + what);
    std::map<std::string, Neglected> still;
    for (std::string& what : neglected(view, leader, judged_index_)) {
        const auto known = neglected_.find(what);
        Neglected one = known != neglected_.end() ? known->second : Neglected{world.now(), {}};
        // The leader has all of `patience` to propose the entry that ends the wait.
        if (world.now() - one.since < patience) one.until = server.last_index();
        still.emplace(std::move(what), one);
    }
    neglected_ = std::move(still);
    judged_index_ = view.applied_index();
    for (const auto& [what, one] : neglected_) {
        if (world.now() - one.since < patience || judged_index_ < one.until.value()) continue;
        world.fail("waits", "server " + std::to_string(server.number() + 1) +
                                " leads and does not look after " + what);
    }
}

// One agent at a time, and again those of whom something is not known.
void Waits::look_at_agent(World& world) {
    if (world.nodes.empty()) return;
    const NodeProcess& node = world.nodes[next_agent_++ % world.nodes.size()];
    if (!node.agent_runs()) return;
    for (const auto& allocation : node.allocations()) {
        const bool waits = allocation.client_status == "pending" && !allocation.stopping;
        if (!waits || says_what_it_waits_for(allocation)) {
            silent_.erase(allocation.id);
            continue;
        }
        const auto [since, first] = silent_.try_emplace(allocation.id, world.now());
        if (first || world.now() - since->second < std::chrono::seconds{20}) continue;
        world.fail("waits", "node " + node.id().text() + " does not say what allocation " +
                                allocation.name + " waits for");
    }
}

}  // namespace drover::sim
