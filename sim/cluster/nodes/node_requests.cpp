// Sends an operator's requests to a node agent, and delivers signals and scripts to its tasks. The
// check "answers" finds a request that is answered twice.
#include <algorithm>
#include <utility>

#include "engine/schema/task.pb.h"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

using PauseState = client::HoursAsked::Wish;

constexpr Duration script_time_max = std::chrono::milliseconds{500};

}  // namespace

client::AskId NodeProcess::new_ask() {
    return *in_progress_.asks.insert(client::AskId{++last_ask_}).first;
}

void NodeProcess::answer(World& world, client::AskId ask, bool is_refused) {
    world.marks.add_decision("node.asked", is_refused);
    if (in_progress_.asks.erase(ask) != 0) return;
    world.fail("answers", "node " + std::to_string(number_ + 1) + " answers request " +
                              std::to_string(ask.value()) + ", which is not open");
}

void NodeProcess::abandon_cluster(World& world) {
    if (agent_runs()) tell(world, client::AbandonClusterAsked{new_ask()});
}

bool NodeProcess::operate(World& world, Verb verb, Duration lasting, bool all_tasks) {
    if (!agent_runs()) return false;
    const auto ask = [&](client::Input input) { tell_later(world, Duration{}, std::move(input)); };
    if (verb == Verb::renew_identity) {
        ask(client::NodeIdentityAsked{new_ask(), true});
        return is_current();
    }
    const std::vector<client::AllocationSummary> all = allocations();
    for (const client::AllocationSummary& one : all) {
        if (verb == Verb::restart_tasks)
            ask(client::RestartAsked{new_ask(), one.id, {}, all_tasks});
        if (verb == Verb::signal_tasks) ask(client::SignalAsked{new_ask(), one.id, {}, "SIGUSR1"});
        if (verb == Verb::collect_allocations) ask(client::GarbageAsked{new_ask(), one.id});
        if (verb != Verb::pause_tasks) continue;
        ask(client::HoursAsked{new_ask(), one.id, {}, PauseState::pause});
        paused_.insert(one.id);
    }
    if (verb == Verb::collect_allocations) ask(client::GarbageAsked{new_ask()});
    if (verb == Verb::pause_tasks) {
        paused_until_ = std::max(paused_until_, world.now() + lasting);
        world.at(paused_until_,
                 [number = number_](World& later) { later.nodes[number].resume_tasks(later); });
    }
    return !all.empty();
}

// The operator asks again after each start of the agent, which may have died before it stored the
// request.
void NodeProcess::resume_tasks(World& world) {
    if (!agent_runs() || world.now() < paused_until_) return;
    for (const Uuid& id : paused_) {
        tell_later(world, Duration{},
                   client::HoursAsked{new_ask(), id, {}, PauseState::follow_schedule});
    }
}

// The host answers for the engine. Signals that nobody has asked for have the id 0.
void NodeProcess::signal_tasks(World& world, const client::SignalTasks& effect) {
    bool has_failed = false;
    for (const auto& [key, handle] : effect.tasks) {
        const auto task = tasks_.find(key);
        const bool runs = task != tasks_.end() && task->second.running;
        if (runs) world.marks.add("task.signalled");
        has_failed = has_failed || !runs;
    }
    if (effect.ask != client::AskId{}) answer(world, effect.ask, has_failed);
}

void NodeProcess::run_scripts(World& world, const client::RunScripts& effect) {
    Duration delay{};
    for (const client::ScriptPtr& script : effect.scripts) {
        delay += prng_.between(Duration{}, script_time_max);
        after(world, delay, [key = effect.key, script](World& later, NodeProcess& node) {
            const auto task = node.tasks_.find(key);
            const bool runs = task != node.tasks_.end() && task->second.running;
            if (runs) later.marks.add("task.script_ran");
            node.tell(later, client::ScriptEnded{key, script, runs ? "" : "the task has ended"});
        });
    }
}

}  // namespace drover::sim
