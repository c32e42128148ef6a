#include "sim/world/nodes/node_checks.hpp"

#include <algorithm>

#include "engine/client/service_instance.hpp"
#include "sim/world/external/simulated_proxies.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

bool NodeChecks::passes(const World& world, const Uuid& allocation) const {
    const Instant now = world.now();
    const auto& tasks = world.nodes[node_].tasks.all();
    bool has_task = false;
    // Any task may be the one that listens. A Connect proxy beside others has a check of its own.
    for (auto at = tasks.lower_bound({allocation, "", 0});
         at != tasks.end() && at->first.allocation == allocation; ++at) {
        const NodeTasks::Task& task = at->second;
        if (!task.running || (has_task && at->first.task.starts_with("connect-proxy-"))) continue;
        if (now < task.ready_at || (task.hangs_at && now >= *task.hangs_at)) return false;
        has_task = true;
    }
    return has_task && now >= fail_until_;
}

void NodeChecks::fail(World& world, Duration lasting) {
    fail_until_ = std::max(fail_until_, world.now() + lasting);
    ++world.census.task_changes;
    world.note_probe_change(fail_until_);
    world.trace.event(world.now(), "node.checks_fail", node_ + 1,
                      world.nodes[node_].tasks.running_count());
}

void NodeChecks::run_probe(World& world, const client::RunProbe& effect) {
    NodeProcess& node = world.nodes[node_];
    if (effect.target->consul_cluster && node.integrations.is_running())
        return node.integrations.read_check(world, effect);
    using Outcome = client::ProbeResult::Outcome;
    constexpr Duration round_trip = std::chrono::milliseconds{1};
    const auto* const task = node.tasks.running_of(effect.key.allocation);
    const bool listens = task != nullptr && world.now() >= task->ready_at;
    Outcome outcome = listens ? Outcome::critical : Outcome::refused;
    if (listens && effect.target->check.command() == "warn") outcome = Outcome::warning;
    if (passes(world, effect.key.allocation)) outcome = Outcome::passing;
    if (effect.target->is_of_sidecar) {
        outcome = proxy_listens(world, node_, effect.key.allocation, effect.target->service)
                      ? Outcome::passing
                      : Outcome::refused;
    }
    world.marks.add(outcome == Outcome::passing ? MarkName{"task.check.passed"}
                                                : MarkName{"task.check.failed"});
    node.tell_later(world, round_trip, client::ProbeEnded{effect.key, {outcome}});
}

}  // namespace drover::sim
