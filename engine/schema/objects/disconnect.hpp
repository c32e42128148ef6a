// What a group wants of servers and clients that lose sight of each other. Its disconnect block
// says so; the three older fields are read only where there is none.
#pragma once

#include <optional>

#include "engine/base/time.hpp"

namespace drover::schema {

class TaskGroup;

// How long its allocations may be unknown before they count as lost; 0: not at all.
[[nodiscard]] Duration lost_after(const TaskGroup& group);
// Without any server for that long, a client stops them by itself.
[[nodiscard]] std::optional<Duration> stop_on_client_after(const TaskGroup& group);
// The longest that a stop takes until its poststop tasks start.
[[nodiscard]] Duration time_to_stop(const TaskGroup& group);
// With stop_on_client_after: after so long without a heartbeat, the node has ended all tasks but
// the poststop ones. The leader, the other main tasks and the sidecars stop in turn.
[[nodiscard]] std::optional<Duration> time_to_stop_alone(const TaskGroup& group);
// Others run in their place while they are unknown.
[[nodiscard]] bool replaces_unknown(const TaskGroup& group);

}  // namespace drover::schema
