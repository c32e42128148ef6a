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

bool NodeRequests::send_for_each(World& world,
                                 const std::function<client::Input(const Uuid&)>& request) {
    NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs()) return false;
    const std::vector<client::AllocationSummary> all = node.allocations();
    for (const auto& one : all) node.tell_later(world, Duration{}, request(one.id));
    return !all.empty();
}

bool NodeRequests::restart_tasks(World& world, const std::string& task, bool includes_ended) {
    return send_for_each(world, [&](const Uuid& id) {
        return client::RestartAsked{open(), id, task, includes_ended};
    });
}

bool NodeRequests::signal_tasks(World& world, const std::string& task) {
    return send_for_each(
        world, [&](const Uuid& id) { return client::SignalAsked{open(), id, task, "SIGUSR1"}; });
}

bool NodeRequests::pause_tasks(World& world, const std::string& task, Duration lasting) {
    if (!world.nodes[node_].agent_runs()) return false;
    const bool has_any = send_for_each(world, [&](const Uuid& id) {
        paused_.insert(id);
        return client::HoursAsked{open(), id, task, PauseState::pause};
    });
    paused_until_ = std::max(paused_until_, world.now() + lasting);
    world.at(paused_until_,
             [number = node_](World& later) { later.nodes[number].requests.resume_tasks(later); });
    return has_any;
}

bool NodeRequests::collect_allocations(World& world) {
    if (!world.nodes[node_].agent_runs()) return false;
    const bool has_any =
        send_for_each(world, [&](const Uuid& id) { return client::GarbageAsked{open(), id}; });
    world.nodes[node_].tell_later(world, Duration{}, client::GarbageAsked{open()});
    return has_any;
}

bool NodeRequests::renew_identity(World& world) {
    NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs()) return false;
    node.tell_later(world, Duration{}, client::NodeIdentityAsked{open(), true});
    return node.is_current();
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
