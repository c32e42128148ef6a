// What an allocation does while the node has not heard from any server: it enforces
// stop_on_client_after, and after a restart of the agent it delays starts.
#include "engine/client/allocation/without_servers.hpp"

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
void ServerWait::begin_grace(Instant limit, WallTime last_contact, TaskSet& tasks, Turn& turn) {
    if (limit >= after(turn.now, restart_grace)) return;
    std::optional<WallTime> end;
    for (const auto& [name, task] : tasks) {
        for (const schema::TaskEvent& event : task.state().events()) {
            const WallTime at{event.time()};
            if (at < last_contact || at > turn.wall) continue;
            if (events::is_awaiting_servers(event)) end = at + restart_grace;
            if (events::is_servers_unreachable(event)) end = at;
        }
    }
    const Duration left = end ? std::max(*end - turn.wall, Duration{}) : restart_grace;
    grace_end_ = after(turn.now, left);
    SOMETIMES("client.restart_awaits_servers");
    if (end) return;
    for (auto& [name, task] : tasks) {
        if (!task.is_dead()) task.note(events::awaiting_servers(restart_grace), turn);
    }
}

// An agent whose disk has failed reports an end without storing it, and a successor then starts. So
// a restarted agent starts no task before the servers list the allocation, or a running task shows
// that it has not ended. After the heartbeat timeout, the servers have given the node up anyway.
// With stop_on_client_after they may also have fenced it, so a start waits for the whole limit. A
// stop cannot wait that long: it must find an unconfirmed process.
void ServerWait::doubt_record(const Assignment& assignment, Instant now) {
    constexpr Duration heartbeat_timeout = std::chrono::seconds{30};
    Duration wait = heartbeat_timeout;
    if (const auto limit = schema::stop_on_client_after(assignment.group()))
        wait = assignment.must_stop() ? restart_grace : std::max(wait, *limit);
    doubt_end_ = after(now, wait);
}

bool ServerWait::check_doubt(const TaskSet& tasks, Instant now) {
    if (!doubt_end_) return false;
    if (now >= *doubt_end_ || tasks.all_dead() || tasks.any(&TaskRunner::is_running)) end_doubt();
    return doubt_end_.has_value();
}

bool ServerWait::servers_reached() {
    const bool was_waiting = grace_end_ || doubt_end_;
    *this = {};
    return was_waiting;
}

void AllocationRunner::stop_out_of_reach(Turn& turn) {
    const auto limit = schema::stop_on_client_after(assignment_.group());
    if (shutdown_.is_requested() || !limit) return;
    // Interrupted batch tasks are marked failed, so that they are rescheduled. Tasks that are
    // already being killed keep their result.
    const bool interrupts = assignment_.runs_to_completion() && !shutdown_.is_killing();
    for (auto& [name, task] : tasks_) {
        if (task.is_dead()) continue;
        const bool fails = interrupts && task.facts().kind != TaskKind::poststop;
        task.note(events::servers_unreachable(*limit, fails), turn);
        if (fails) {
            SOMETIMES("client.batch_interrupted_without_servers");
            task.fail_when_stopped();
        }
    }
    server_wait_.end_doubt();
    // Skip shutdown delays: without servers, the services cannot be deregistered anyway.
    shutdown_.request_now({.skips_delays = true}, turn.now);
}

}  // namespace drover::client
