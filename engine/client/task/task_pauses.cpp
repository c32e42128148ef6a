// Pauses a task by its schedule, or at an operator's request. See task_runner.hpp.
#include <algorithm>

#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/client/task/task_runner.hpp"
#include "engine/client/task/task_schedule.hpp"

namespace drover::client {

bool TaskRunner::change_hours(HoursAsked::Wish wish, const Assignment& assignment, Turn& turn) {
    using Wish = HoursAsked::Wish;
    if (is<Dead>() || kill_) return false;
    has_hours_ = true;
    tell_hours(wish == Wish::pause ? hours::force_pause
               : wish == Wish::run ? hours::force_run
                                   : "",
               turn);
    keep_hours(assignment, turn);
    return true;
}

void TaskRunner::tell_hours(const std::string& told, Turn& turn) {
    const bool was_paused = std::exchange(paused_, keeps_from_running(told));
    if (was_paused != paused_)
        events::append(edit(), events::pause_changed(paused_, told.starts_with("force")), turn.wall,
                       turn.config.task_events_max);
    // The pause has stopped the process. Its exit is no failure, even for a restarted agent.
    // A recovered task still counts as running while its network is being restored.
    const bool was_stopped =
        is<Stopping>() || is<Recovering>() || is<Lost>() || (is<Running>() && restart_asked_);
    if (was_paused && !paused_ && was_stopped) {
        restart_asked_ = true;
        note(events::restart_signaled("The pause ended before the task had exited"), turn);
    }
    if (state().paused() == told) return;
    edit().set_paused(told);
    save(stage_, turn);
}

void TaskRunner::keep_hours(const Assignment& assignment, Turn& turn) {
    look_at_hours_.reset();
    if (!has_hours_ || kill_ || is<Dead>()) return;
    const std::string& told = state().paused();
    const bool forced = told == hours::force_pause || told == hours::force_run;
    const auto task = assignment.task(name_);
    if (!forced && !task->has_schedule()) tell_hours("", turn);
    if (!forced && task->has_schedule()) {
        static const TimeZones none;
        const auto now = schedule_window(task->schedule(),
                                         turn.config.zones ? *turn.config.zones : none, turn.wall);
        if (now.open == paused_ || (told.empty() && !now.open)) {
            tell_hours(now.open ? hours::inside : hours::outside, turn);
        }
        // The wall's clock may jump: it is looked at now and then.
        constexpr Duration longest = std::chrono::minutes{1};
        if (now.until) {
            const Duration left = std::clamp(*now.until - turn.wall, Duration{}, longest);
            look_at_hours_ = after(turn.now, left + std::chrono::milliseconds{1});
        }
    }
    if (!paused_ || !is<Running>()) return;
    restart_asked_ = true;  // its exit is no failure, even if the pause ends before it
    send_stop(assignment, turn);
}

}  // namespace drover::client
