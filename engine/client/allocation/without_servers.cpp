// What an allocation does while the node has not heard from any server: it enforces
// stop_on_client_after, and after a restart of the agent it delays starts.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/disconnect.hpp"

namespace drover::client {
namespace {

// Long enough for one registration to time out, and within the margin that servers allow for a
// stop.
constexpr Duration restart_grace = std::chrono::seconds{5};

}  // namespace

// Gives a restarted agent a grace period to reach the servers. A limit shorter than the heartbeat
// interval has often expired by the restart, although the servers are up. The grace period starts
// once per loss of contact and is stored as a task event, so repeated restarts cannot extend it.
void AllocationRunner::await_servers(Instant limit, WallTime last_contact, Turn& turn) {
    if (limit >= after(turn.now, restart_grace)) return;
    std::optional<WallTime> end;
    for (const auto& [name, task] : tasks_) {
        for (const schema::TaskEvent& event : task.state().events()) {
            const WallTime at{event.time()};
            if (at < last_contact || at > turn.wall) continue;
            if (events::is_awaiting_servers(event)) end = at + restart_grace;
            if (events::is_servers_unreachable(event)) end = at;
        }
    }
    const Duration left = end ? std::max(*end - turn.wall, Duration{}) : restart_grace;
    awaits_servers_until_ = after(turn.now, left);
    SOMETIMES("client.restart_awaits_servers");
    if (end) return;
    for (auto& [name, task] : tasks_) {
        if (!task.is_dead()) task.note(events::awaiting_servers(restart_grace), turn);
    }
}

// An agent whose disk has failed reports an end without storing it, and a successor then starts. So
// a restarted agent starts no task before the servers list the allocation, or a running task shows
// that it has not ended. After the heartbeat timeout, the servers have given the node up anyway.
void AllocationRunner::doubt_record(const Turn& turn) {
    constexpr Duration heartbeat_timeout = std::chrono::seconds{30};
    if (may_run_tasks()) may_have_ended_until_ = after(turn.now, heartbeat_timeout);
}

bool AllocationRunner::doubts_its_record(const Turn& turn) {
    if (!may_have_ended_until_) return false;
    const auto runs = [](const auto& task) { return task.second.is_running(); };
    if (turn.now >= *may_have_ended_until_ || all_tasks_dead() || std::ranges::any_of(tasks_, runs))
        may_have_ended_until_.reset();
    return may_have_ended_until_.has_value();
}

void AllocationRunner::stop_out_of_reach(Turn& turn) {
    const auto limit = schema::stop_on_client_after(assignment_.group());
    if (stopping_ || !limit) return;
    // Interrupted batch tasks are marked failed, so that they are rescheduled. Tasks that are
    // already being killed keep their result.
    const bool interrupts = assignment_.runs_to_completion() && !killing_;
    for (auto& [name, task] : tasks_) {
        if (task.is_dead()) continue;
        const bool fails = interrupts && task.facts().kind != TaskKind::poststop;
        task.note(events::servers_unreachable(*limit, fails), turn);
        if (fails) {
            SOMETIMES("client.batch_interrupted_without_servers");
            task.fail_when_stopped();
        }
    }
    stopping_ = true;
    may_have_ended_until_.reset();
    // Skip shutdown delays: without servers, the services cannot be deregistered anyway.
    skips_delays_ = true;
    kill_at_ = turn.now;
}

}  // namespace drover::client
