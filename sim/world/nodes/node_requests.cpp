#include "sim/world/nodes/node_requests.hpp"

#include <algorithm>
#include <utility>

#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using PauseState = client::HoursAsked::Wish;

}  // namespace

client::AskId NodeRequests::open() { return *open_.insert(client::AskId{++last_id_}).first; }

void NodeRequests::answer(World& world, client::AskId ask, bool is_refused) {
    world.marks.add_decision("node.asked", is_refused);
    world.judge("answers");
    if (const auto caller = callers_.extract(ask)) caller.mapped()(world, is_refused);
    if (open_.erase(ask) != 0) return;
    world.fail("answers", "node " + std::to_string(node_ + 1) + " answers request " +
                              std::to_string(ask.value()) + ", which is not open");
}

void NodeRequests::run_task(World& world, const Uuid& allocation, const std::string& task,
                            OnDecision then) {
    const client::AskId ask = open();
    callers_.emplace(ask, std::move(then));
    world.nodes[node_].tell_later(world, Duration{},
                                  client::HoursAsked{ask, allocation, task, PauseState::run});
}

void NodeRequests::abandon_cluster(World& world) {
    NodeProcess& node = world.nodes[node_];
    if (node.agent_runs()) node.tell(world, client::AbandonClusterAsked{open()});
}

bool NodeRequests::operate(World& world, Verb verb, Duration lasting, bool all_tasks,
                           const std::string& task) {
    NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs()) return false;
    const auto ask = [&](client::Input input) {
        node.tell_later(world, Duration{}, std::move(input));
    };
    if (verb == Verb::renew_identity) {
        ask(client::NodeIdentityAsked{open(), true});
        return node.is_current();
    }
    const std::vector<client::AllocationSummary> all = node.allocations();
    for (const client::AllocationSummary& one : all) {
        if (verb == Verb::restart_tasks) ask(client::RestartAsked{open(), one.id, task, all_tasks});
        if (verb == Verb::signal_tasks) ask(client::SignalAsked{open(), one.id, task, "SIGUSR1"});
        if (verb == Verb::collect_allocations) ask(client::GarbageAsked{open(), one.id});
        if (verb != Verb::pause_tasks) continue;
        ask(client::HoursAsked{open(), one.id, task, PauseState::pause});
        paused_.insert(one.id);
    }
    if (verb == Verb::collect_allocations) ask(client::GarbageAsked{open()});
    if (verb == Verb::pause_tasks) {
        paused_until_ = std::max(paused_until_, world.now() + lasting);
        world.at(paused_until_, [number = node_](World& later) {
            later.nodes[number].requests.resume_tasks(later);
        });
    }
    return !all.empty();
}

// The operator asks again after each start of the agent, which may have died before it stored the
// request.
void NodeRequests::resume_tasks(World& world) {
    NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs() || world.now() < paused_until_) return;
    for (const Uuid& id : paused_) {
        node.tell_later(world, Duration{},
                        client::HoursAsked{open(), id, {}, PauseState::follow_schedule});
    }
}

}  // namespace drover::sim
