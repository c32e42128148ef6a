// Task restarts that the agent initiates: after a failing check, and during a rolling restart.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/client/task/task_runner.hpp"

namespace drover::client {

void TaskRunner::restart_unhealthy(const std::string& check, const Assignment& assignment,
                                   Turn& turn) {
    if (!serves() || restart_asked_) return;
    note(events::check_unhealthy(check), turn);
    is_unhealthy_ = true;
    SOMETIMES("client.check_restarts_task");
    send_stop(assignment, turn);
}

void TaskRunner::restart_in_turn(const char* reason, const Assignment& assignment, Turn& turn) {
    if (!serves()) return;
    note(events::restart_signaled(reason), turn);
    restart_asked_ = true;
    leave(assignment, turn);
}

// The elapsed part of the shutdown delay is not stored, so the delay restarts.
void TaskRunner::resume_restart(const Assignment& assignment, Turn& turn) {
    SOMETIMES("client.restart_resumed");
    if (restart_asked_ && events::awaits_shutdown_delay(state())) return leave(assignment, turn);
    if (!restart_asked_) send_stop(assignment, turn);
}

KillStage TaskRunner::restart_stage() const {
    return restart_asked_ && is_running() ? kill_stage(kind_, leader_) : KillStage::never;
}

void TaskRunner::continue_restart(KillStage stage, const Assignment& assignment, Turn& turn) {
    if (!restart_asked_ || kill_) return;
    awaits_stage_ = stage < restart_stage();
    const auto* const delaying = std::get_if<DelayingStop>(&phase_);
    const bool is_due = is<Running>() || (delaying != nullptr && turn.now >= delaying->until);
    if (is_due && !awaits_stage_) send_stop(assignment, turn);
}

void TaskRunner::leave(const Assignment& assignment, Turn& turn) {
    const Duration delay{
        std::max(assignment.task(name_)->shutdown_delay(), assignment.group().shutdown_delay())};
    if (delay <= Duration{}) return;
    note(events::waiting_shutdown_delay(delay), turn);
    is_leaving_ = true;
    SOMETIMES("client.rolling_restart_delayed");
    phase_ = DelayingStop{after(turn.now, delay)};
}

}  // namespace drover::client
