#include "sim/model/tasks/task_events.hpp"

#include <algorithm>
#include <ranges>

namespace drover::sim::task_model {
namespace {

std::string_view detail_of(const schema::TaskEvent& event, std::string_view key) {
    const auto found = std::ranges::find(event.details(), key, &schema::StringPair::key);
    return found == event.details().end() ? std::string_view{} : found->value();
}

// As in Nomad, the details repeat the event's own fields.
bool is_complete(const Task& task, const schema::TaskEvent& event) {
    const auto repeats = [&](std::string_view key, const std::string& value) {
        return !value.empty() && detail_of(event, key) == value;
    };
    const std::string& type = event.type();
    if (type.empty() || event.time() == 0 || event.display_message().empty()) return false;
    if (type != "Task hook failed" && event.fails_task() != repeats("fails_task", "true"))
        return false;
    if (type == "Waiting") return repeats("message", event.message());
    if (type.starts_with("Plugin became") && !task.block->has_csi_plugin_config()) return false;
    if (type == "Terminated")
        return detail_of(event, "exit_message") == event.message() &&
               repeats("exit_code", std::to_string(event.exit_code())) &&
               repeats("signal", std::to_string(event.signal())) &&
               !detail_of(event, "oom_killed").empty();
    if (type == "Restarting")
        return repeats("start_delay", std::to_string(event.start_delay())) &&
               detail_of(event, "restart_reason") == event.restart_reason();
    if (type == "Restart Signaled") return repeats("restart_reason", event.restart_reason());
    if (type == "Not Restarting")
        return event.fails_task() && repeats("restart_reason", event.restart_reason());
    if (type == "Setup Failure")
        return event.fails_task() && repeats("setup_error", event.setup_error());
    if (type == "Driver Failure" || type == "Failed Restoring Task")
        return repeats("driver_error", event.driver_error());
    if (type == "Failed Artifact Download")
        return repeats("download_error", event.download_error());
    if (type == "Driver") return repeats("driver_message", event.driver_message());
    if (type == "Signaling") return repeats("signal", event.task_signal());
    if (type == "Sibling Task Failed") return repeats("failed_sibling", event.failed_sibling());
    if (type != "Killing") return detail_of(event, "message") == event.message();
    return repeats("kill_reason", event.kill_reason()) ||
           ((Duration{event.kill_timeout()} == kill_timeout(*task.block) || task.was_forced) &&
            !detail_of(event, "kill_timeout").empty());
}

// An expected event may be a list such as "A, B or C".
bool is_named(std::string_view expected, const std::string& type) {
    return expected.contains(" or ") ? expected.contains(type) : expected == type;
}

// `alloc status` shows only the display message.
bool shows_its_reasons(const schema::TaskEvent& event) {
    const std::string& shown = event.display_message();
    if (shown.ends_with(": ")) return false;
    if (event.type() == "Terminated" &&
        (!shown.contains("Exit Code: " + std::to_string(event.exit_code())) ||
         (event.signal() != 0 && !shown.contains("Signal: " + std::to_string(event.signal())))))
        return false;
    return shown.contains(event.message()) && shown.contains(event.setup_error()) &&
           shown.contains(event.driver_error()) && shown.contains(event.driver_message()) &&
           shown.contains(event.download_error()) && shown.contains(event.kill_reason()) &&
           shown.contains(event.failed_sibling()) && shown.contains(event.task_signal());
}

// Returns the latest of the task's expected events that the report lacks, or an empty text.
std::string_view missing_event(const Task& task, const schema::TaskState& state) {
    // The reason of a stop or restart is recorded when that is decided, and a signal or a script
    // may come before it is carried out. So those have an order of their own.
    auto next_action = state.events().rbegin(), next_other = next_action;
    for (const std::string_view owed : task.events | std::views::reverse) {
        auto& next =
            owed == "Signaling" || owed.starts_with("Task hook") ? next_action : next_other;
        next = std::find_if(next, state.events().rend(),
                            [&](const auto& one) { return is_named(owed, one.type()); });
        if (next == state.events().rend()) return state.events_size() < events_kept ? owed : "";
        ++next;
    }
    return {};
}

// Returns how often in a row an event announces the same state. A task keeps only a few events, so
// repetitions push the others out.
int longest_repetition(const schema::TaskState& state) {
    const auto value_of = [](const schema::StringPair& pair) -> const std::string& {
        return pair.value();
    };
    int longest = 0, run = 0;
    for (int i = 1; i < state.events_size(); ++i) {
        const schema::TaskEvent &event = state.events(i), &previous = state.events(i - 1);
        const bool is_state = event.type() == "Waiting" || event.type() == "Alloc Unhealthy" ||
                              event.type().starts_with("Plugin became");
        // A wait for resources has one text for all its holders, which only the details name.
        const bool repeats =
            is_state && event.display_message() == previous.display_message() &&
            std::ranges::equal(event.details(), previous.details(), {}, value_of, value_of);
        run = repeats ? run + 1 : 0;
        longest = std::max(longest, run);
    }
    return longest;
}

bool shows_failed_script(const schema::TaskState& state) {
    return state.events_size() == events_kept ||
           std::ranges::any_of(state.events(), [](const schema::TaskEvent& event) {
               return event.type() == "Task hook failed" && event.fails_task();
           });
}

}  // namespace

void judge_task_events(const Task& task, const schema::TaskState& state, StepContext& context) {
    context.require(Rule::restart, longest_repetition(state) <= task.repetitions_allowed, "task ",
                    task.name(), " repeats an event");
    context.require(Rule::restart,
                    task.process.script_failed_at == never || shows_failed_script(state), "task ",
                    task.name(), " does not say that its script fails it");
    const std::string_view missing = missing_event(task, state);
    context.require(Rule::restart, missing.empty(), "task ", task.name(),
                    " is reported without its event ", missing);
    context.require(Rule::restart, state.events_size() <= events_kept, "task ", task.name(),
                    " keeps too many events");
    for (const schema::TaskEvent& event : state.events())
        context.require(Rule::restart, is_complete(task, event) && shows_its_reasons(event),
                        "task ", task.name(), " has an incomplete event ", event.type());
    context.require(Rule::restart,
                    (state.finished_at() != 0) == task.has_ended() &&
                        (state.started_at() != 0 || !task.has_run) &&
                        (state.last_restart() != 0) == (state.restarts() != 0),
                    "task ", task.name(), " is reported with wrong times");
}

}  // namespace drover::sim::task_model
