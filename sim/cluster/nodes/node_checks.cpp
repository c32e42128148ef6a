// Simulates health checks on a node's tasks, and records what the node's agent has reported about
// those tasks.
#include <algorithm>

#include "engine/client/service_instance.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/features.hpp"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"
#include "sim/releases/releases.hpp"

namespace drover::sim {

const NodeProcess::Task* NodeProcess::running_task_of(const Uuid& allocation) const {
    for (auto at = tasks_.lower_bound({allocation, "", 0});
         at != tasks_.end() && at->first.allocation == allocation; ++at) {
        if (at->second.running) return &at->second;
    }
    return nullptr;
}

bool NodeProcess::reports_services() const {
    return release_.empty() || level_of_release(release_) >= state::catalog_level;
}

bool NodeProcess::runs_task_of(const Uuid& allocation) const {
    return running_task_of(allocation) != nullptr;
}

bool NodeProcess::answers(const Uuid& allocation, Instant now) const {
    const Task* const task = running_task_of(allocation);
    return task != nullptr && now >= task->ready_at && now < task->hangs_at &&
           now >= checks_fail_until_;
}

void NodeProcess::fail_checks(World& world, Duration lasting) {
    checks_fail_until_ = std::max(checks_fail_until_, world.now() + lasting);
    ++world.census.task_changes;
    world.note_probe_change(checks_fail_until_);
    world.trace.event(world.now(), "node.checks_fail", number_ + 1, running_);
}

void NodeProcess::run_probe(World& world, const client::RunProbe& effect) {
    if (effect.target->consul_cluster && integrations_.is_running())
        return integrations_.read_check(world, effect);
    using Outcome = client::ProbeResult::Outcome;
    constexpr Duration round_trip = std::chrono::milliseconds{1};
    const Task* const task = running_task_of(effect.key.allocation);
    const bool listens = task != nullptr && world.now() >= task->ready_at;
    Outcome outcome = listens ? Outcome::critical : Outcome::refused;
    if (answers(effect.key.allocation, world.now())) outcome = Outcome::passing;
    world.marks.add(outcome == Outcome::passing ? MarkName{"task.check.passed"}
                                                : MarkName{"task.check.failed"});
    tell_later(world, round_trip, client::ProbeEnded{effect.key, {outcome}});
}

std::optional<NodeProcess::Confirmed> NodeProcess::known_with(
    const schema::Request& request) const {
    if (!has_services_ || !request.has_update_allocations() || !reports_services())
        return std::nullopt;
    Confirmed known;
    for (const client::AllocationSummary& one : allocations()) {
        if (one.client_status == "pending" || one.client_status == "running") {
            known.not_ended.insert(one.id);
        }
        if (std::ranges::any_of(one.tasks, &client::TaskSummary::process_expected)) {
            known.with_process.insert(one.id);
        }
    }
    return known;
}

}  // namespace drover::sim
