// What happened to a task, in the words that `alloc status` shows. Types, details and messages are
// those that users and tools of Nomad look for.
#pragma once

#include <string>

#include "engine/base/time.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::client::events {

constexpr const char* by_user = "User requested a restart";

[[nodiscard]] schema::TaskEvent received();
[[nodiscard]] schema::TaskEvent building_directory();
[[nodiscard]] schema::TaskEvent moving_data(const std::string& message);
[[nodiscard]] schema::TaskEvent setup_failed(const std::string& reason);
[[nodiscard]] schema::TaskEvent driver_message(const std::string& message);
[[nodiscard]] schema::TaskEvent driver_failed(const std::string& reason);
[[nodiscard]] schema::TaskEvent started();
[[nodiscard]] schema::TaskEvent restore_failed(const std::string& reason);
[[nodiscard]] schema::TaskEvent terminated(const ExitStatus& status);
[[nodiscard]] schema::TaskEvent restarting(Duration delay, const std::string& reason);
// When the restart delay of the task ends. The result is empty if the task is in none.
[[nodiscard]] std::optional<WallTime> restart_time(const schema::TaskState& state);
[[nodiscard]] schema::TaskEvent check_unhealthy(const std::string& check);
[[nodiscard]] schema::TaskEvent restart_signaled(const std::string& reason = by_user);
[[nodiscard]] schema::TaskEvent signaling(const std::string& signal);
// An empty `failure` says that the script succeeded.
[[nodiscard]] schema::TaskEvent script_ended(const std::string& command, const std::string& failure,
                                             bool fails_task);
[[nodiscard]] schema::TaskEvent not_restarting(const std::string& reason);
[[nodiscard]] schema::TaskEvent waiting_shutdown_delay(Duration delay);
[[nodiscard]] schema::TaskEvent skipping_shutdown_delay();
[[nodiscard]] schema::TaskEvent killing(Duration kill_timeout);
[[nodiscard]] schema::TaskEvent killed();
[[nodiscard]] schema::TaskEvent sibling_failed(const std::string& sibling);
[[nodiscard]] schema::TaskEvent leader_dead();
[[nodiscard]] schema::TaskEvent main_tasks_dead();
[[nodiscard]] schema::TaskEvent ran_too_long(Duration limit);
[[nodiscard]] schema::TaskEvent servers_unreachable(Duration limit, bool fails_task);
[[nodiscard]] schema::TaskEvent awaiting_servers(Duration grace);
[[nodiscard]] bool is_servers_unreachable(const schema::TaskEvent& event);
[[nodiscard]] bool is_awaiting_servers(const schema::TaskEvent& event);
[[nodiscard]] schema::TaskEvent pause_changed(bool is_paused, bool is_forced);
// Whether an event says that the latest process is stopped for a pause.
[[nodiscard]] bool announces_pause(const schema::TaskState& state);
[[nodiscard]] schema::TaskEvent disk_full();
[[nodiscard]] schema::TaskEvent disk_exceeded(std::uint64_t used_mib, std::int64_t asked_mib);
[[nodiscard]] schema::TaskEvent unhealthy(const std::string& reason);

[[nodiscard]] schema::TaskEvent progress(const TaskProgress& news);
// `holder` is nil if the wait is for no single allocation.
[[nodiscard]] schema::TaskEvent waiting(const std::string& reason, const Uuid& holder);
[[nodiscard]] schema::TaskEvent forced_stop();
[[nodiscard]] schema::TaskEvent service_problem(const std::string& problem);
[[nodiscard]] schema::TaskEvent awaiting_turn();
[[nodiscard]] schema::TaskEvent keeping_turn(const std::string& reason);

// The restart that was signaled since the task was started last.
enum class PendingRestart : std::uint8_t { none, requested, unhealthy };
[[nodiscard]] PendingRestart pending_restart(const schema::TaskState& state);

// Returns true if a shutdown delay has begun and the stop is not requested yet.
[[nodiscard]] bool awaits_shutdown_delay(const schema::TaskState& state);

// Returns the event by which a script, or the lack of servers, has failed the running task.
[[nodiscard]] const schema::TaskEvent* pending_failure(const schema::TaskState& state);

// Stamps the event and keeps only the newest ones.
void append(schema::TaskState& state, schema::TaskEvent event, WallTime at, std::uint32_t kept);

}  // namespace drover::client::events
