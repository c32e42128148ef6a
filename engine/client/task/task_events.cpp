#include "engine/client/task/task_events.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/duration.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/objects/task_events.hpp"

namespace drover::client::events {
namespace {

constexpr const char* shutdown_delay_type = "Waiting for shutdown delay";
constexpr const char* unhealthy_prefix = "healthcheck: check \"";
constexpr std::string_view restart_signaled_type = "Restart Signaled";
constexpr const char* hook_failed_type = "Task hook failed";
constexpr const char* awaiting_servers_type = "Waiting for servers";
constexpr const char* unreachable_text = "No server was reached for stop_on_client_after of ";

schema::TaskEvent event(std::string type, std::string display_message) {
    schema::TaskEvent made;
    made.set_type(std::move(type));
    made.set_display_message(std::move(display_message));
    return made;
}

// Callers add details in the order of their keys: the list stands for a map.
void detail(schema::TaskEvent& made, std::string key, std::string value) {
    auto* pair = made.add_details();
    pair->set_key(std::move(key));
    pair->set_value(std::move(value));
}

schema::TaskEvent with_message(std::string type, const std::string& message) {
    auto made = event(std::move(type), message);
    made.set_message(message);
    detail(made, "message", message);
    return made;
}

// Events quote tasks, checks, drivers and other services. This is the one place where their text
// becomes valid UTF-8 of a bounded length.
void clean_event_text(google::protobuf::Message& message) {
    using google::protobuf::FieldDescriptor;
    constexpr std::size_t text_bytes_max = std::size_t{16} << 10;
    const auto* reflection = message.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    reflection->ListFields(message, &fields);
    for (const FieldDescriptor* field : fields) {
        if (field->type() == FieldDescriptor::TYPE_MESSAGE && field->is_repeated()) {
            for (int i = 0; i < reflection->FieldSize(message, field); ++i)
                clean_event_text(*reflection->MutableRepeatedMessage(&message, field, i));
        }
        if (field->type() != FieldDescriptor::TYPE_STRING || field->is_repeated()) continue;
        std::string scratch;
        const std::string& text = reflection->GetStringReference(message, field, &scratch);
        if (text.size() <= text_bytes_max && is_utf8(text)) continue;
        std::string clean = clean_text(text, text_bytes_max);
        if (text.size() > text_bytes_max) clean += "...";
        reflection->SetString(&message, field, std::move(clean));
    }
}

}  // namespace

schema::TaskEvent received() { return schema::usual_event("Received"); }

schema::TaskEvent building_directory() { return schema::usual_event("Task Setup"); }

schema::TaskEvent moving_data(const std::string& message) {
    return with_message("Data Migration", message);
}

schema::TaskEvent setup_failed(const std::string& reason) {
    auto made = event("Setup Failure", reason.empty() ? "Task setup failed" : reason);
    made.set_setup_error(reason);
    made.set_fails_task(true);
    detail(made, "fails_task", "true");
    detail(made, "setup_error", reason);
    return made;
}

schema::TaskEvent driver_message(const std::string& message) {
    if (message == "Downloading Artifacts")
        return event(message, "Client is downloading artifacts");
    auto made = event("Driver", message);
    made.set_driver_message(message);
    detail(made, "driver_message", message);
    return made;
}

schema::TaskEvent driver_failed(const std::string& reason) {
    if (reason.starts_with("artifact ")) {
        auto made = event("Failed Artifact Download", reason);
        made.set_download_error(reason);
        detail(made, "download_error", reason);
        return made;
    }
    auto made = event("Driver Failure", reason.empty() ? "Failed to start task" : reason);
    made.set_driver_error(reason);
    detail(made, "driver_error", reason);
    return made;
}

schema::TaskEvent started() { return schema::usual_event("Started"); }

schema::TaskEvent restore_failed(const std::string& reason) {
    auto made = event("Failed Restoring Task", "The running task was not found again: " + reason);
    made.set_driver_error(reason);
    detail(made, "driver_error", reason);
    return made;
}

schema::TaskEvent terminated(const ExitStatus& status) {
    const std::string why =
        status.error.empty() && status.out_of_memory ? "OOM Killed" : status.error;
    // The exit code is unknown here, and API clients would read 0 as a success.
    const bool is_unknown = !status.error.empty() && status.exit_code == 0;
    const int code = is_unknown ? -1 : status.exit_code;
    std::string text = "Exit Code: " + std::to_string(code);
    if (status.signal != 0) text += ", Signal: " + std::to_string(status.signal);
    if (!why.empty()) text += ", Exit Message: \"" + why + "\"";
    auto made = event("Terminated", text);
    made.set_exit_code(code);
    made.set_signal(status.signal);
    made.set_message(why);
    detail(made, "exit_code", std::to_string(code));
    if (!why.empty()) detail(made, "exit_message", why);
    detail(made, "oom_killed", status.out_of_memory ? "true" : "false");
    detail(made, "signal", std::to_string(status.signal));
    return made;
}

schema::TaskEvent restarting(Duration delay, const std::string& reason) {
    const std::string when = "Task restarting in " + duration_text(delay);
    const bool ordinary = reason.empty() || reason == "Restart within policy";
    auto made = event("Restarting", ordinary ? when : reason + " - " + when);
    made.set_restart_reason(reason);
    made.set_start_delay(delay.count());
    detail(made, "restart_reason", reason);
    detail(made, "start_delay", std::to_string(delay.count()));
    return made;
}

std::optional<WallTime> restart_time(const schema::TaskState& state) {
    if (state.state() != "pending" || state.events().empty()) return std::nullopt;
    const schema::TaskEvent& last = *state.events().rbegin();
    if (last.type() != "Restarting") return std::nullopt;
    return WallTime{saturating_add(last.time(), last.start_delay())};
}

schema::TaskEvent restart_signaled(const std::string& reason) {
    auto made = event(std::string{restart_signaled_type}, reason);
    made.set_restart_reason(reason);
    detail(made, "restart_reason", reason);
    return made;
}

schema::TaskEvent check_unhealthy(const std::string& check) {
    return restart_signaled(unhealthy_prefix + check + "\" unhealthy");
}

schema::TaskEvent signaling(const std::string& signal) {
    auto made = event("Signaling", "Task being sent signal " + signal);
    made.set_task_signal(signal);
    detail(made, "signal", signal);
    return made;
}

schema::TaskEvent script_ended(const std::string& command, const std::string& failure,
                               bool fails_task) {
    const std::string name = "change_script " + command;
    if (failure.empty()) return with_message("Task hook message", name + " succeeded");
    auto made = with_message(hook_failed_type, name + " failed: " + failure);
    made.set_fails_task(fails_task);
    return made;
}

schema::TaskEvent not_restarting(const std::string& reason) {
    auto made = event("Not Restarting", reason.empty() ? "Task exceeded restart policy" : reason);
    made.set_restart_reason(reason);
    made.set_fails_task(true);
    detail(made, "fails_task", "true");
    detail(made, "restart_reason", reason);
    return made;
}

schema::TaskEvent waiting_shutdown_delay(Duration delay) {
    return with_message(
        shutdown_delay_type,
        "Waiting for shutdown_delay of " + duration_text(delay) + " before killing the task.");
}

schema::TaskEvent skipping_shutdown_delay() {
    return with_message("Skipping shutdown delay",
                        "Skipping the shutdown_delay, as requested, before killing the task.");
}

schema::TaskEvent killing(Duration kill_timeout) {
    const std::string timeout = duration_text(kill_timeout);
    auto made = event("Killing", "Sent interrupt. Waiting " + timeout + " before force killing");
    made.set_kill_timeout(kill_timeout.count());
    detail(made, "kill_timeout", timeout);
    return made;
}

schema::TaskEvent killed() { return schema::usual_event("Killed"); }

schema::TaskEvent sibling_failed(const std::string& sibling) {
    auto made = event("Sibling Task Failed", "Task's sibling \"" + sibling + "\" failed");
    made.set_failed_sibling(sibling);
    detail(made, "failed_sibling", sibling);
    return made;
}

schema::TaskEvent leader_dead() { return schema::usual_event("Leader Task Dead"); }

schema::TaskEvent main_tasks_dead() { return schema::usual_event("Main Tasks Dead"); }

schema::TaskEvent ran_too_long(Duration limit) {
    return with_message("Max Run Duration Exceeded",
                        "The allocation exceeded its max_run_duration "
                        "of " +
                            duration_text(limit));
}

schema::TaskEvent servers_unreachable(Duration limit, bool fails_task) {
    auto made = event("Killing", unreachable_text + duration_text(limit));
    made.set_kill_reason(made.display_message());
    made.set_fails_task(fails_task);
    if (fails_task) detail(made, "fails_task", "true");
    detail(made, "kill_reason", made.display_message());
    return made;
}

schema::TaskEvent awaiting_servers(Duration grace) {
    return with_message(awaiting_servers_type,
                        "The agent was restarted; stop_on_client_after stops the task unless a "
                        "server answers within " +
                            duration_text(grace));
}

bool is_servers_unreachable(const schema::TaskEvent& event) {
    return event.kill_reason().starts_with(unreachable_text);
}

bool is_awaiting_servers(const schema::TaskEvent& event) {
    return event.type() == awaiting_servers_type;
}

schema::TaskEvent unhealthy(const std::string& reason) {
    return with_message("Alloc Unhealthy", reason);
}

schema::TaskEvent pause_changed(bool is_paused, bool is_forced) {
    const std::string type = is_paused ? "Pausing" : "Running";
    return event(type, type + (is_forced ? " due to override" : " due to schedule"));
}

bool announces_pause(const schema::TaskState& state) {
    for (int i = state.events_size(); i-- > 0 && state.events(i).type() != "Started";) {
        if (state.events(i).type() == "Pausing") return true;
    }
    return false;
}

schema::TaskEvent disk_full() {
    return event("Disk Full", "The node's disk is full, so lines of the task's logs may be lost");
}

schema::TaskEvent disk_exceeded(std::uint64_t used_mib, std::int64_t asked_mib) {
    auto made =
        event("Disk Resources Exceeded", "The allocation holds " + std::to_string(used_mib) +
                                             " MiB on disk; its ephemeral_disk.size asks for " +
                                             std::to_string(asked_mib));
    made.set_disk_limit(asked_mib);
    return made;
}

schema::TaskEvent progress(const TaskProgress& news) {
    if (news.event_type.empty()) return driver_message(news.message);
    return with_message(news.event_type, news.message);
}

schema::TaskEvent waiting(const std::string& reason, const Uuid& holder) {
    auto made = event("Waiting", "The task " + reason);
    made.set_message(made.display_message());
    if (holder != Uuid{}) detail(made, std::string{schema::holder_detail}, holder.text());
    detail(made, "message", made.message());
    return made;
}

schema::TaskEvent forced_stop() {
    return with_message("Forced Stop", "`alloc stop -force` ends the task at once");
}

schema::TaskEvent service_problem(const std::string& problem) {
    return with_message("Service", problem);
}

schema::TaskEvent awaiting_turn() {
    return with_message("Template", "Template re-rendered; the task waits for its turn to restart");
}

schema::TaskEvent keeping_turn(const std::string& reason) {
    return with_message("Template",
                        "The rolling restart waits until this allocation is healthy: " + reason);
}

PendingRestart pending_restart(const schema::TaskState& state) {
    for (int i = state.events_size(); i-- > 0 && state.events(i).type() != "Started";) {
        const schema::TaskEvent& one = state.events(i);
        if (one.type() != restart_signaled_type) continue;
        const bool is_unhealthy = one.restart_reason().starts_with(unhealthy_prefix);
        return is_unhealthy ? PendingRestart::unhealthy : PendingRestart::requested;
    }
    return PendingRestart::none;
}

bool awaits_shutdown_delay(const schema::TaskState& state) {
    for (int i = state.events_size(); i-- > 0;) {
        const std::string& type = state.events(i).type();
        if (type == "Started" || type == "Killing") return false;
        if (type == shutdown_delay_type) return true;
    }
    return false;
}

const schema::TaskEvent* pending_failure(const schema::TaskState& state) {
    for (int i = state.events_size(); i-- > 0 && state.events(i).type() != "Started";) {
        const schema::TaskEvent& one = state.events(i);
        const bool stops_task = one.type() == hook_failed_type || is_servers_unreachable(one);
        if (stops_task && one.fails_task()) return &one;
    }
    return nullptr;
}

void append(schema::TaskState& state, schema::TaskEvent event, WallTime at, std::uint32_t kept) {
    clean_event_text(event);
    event.set_time(at.value());
    *state.add_events() = std::move(event);
    const int limit = static_cast<int>(std::clamp<std::uint32_t>(kept, 1, 1000));
    const int surplus = state.events_size() - limit;
    if (surplus > 0) state.mutable_events()->DeleteSubrange(0, surplus);
}

}  // namespace drover::client::events
