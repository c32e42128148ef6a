// The host call for the status of scheduled snapshots, which only the leader's host knows.
#pragma once

namespace drover::agent {

// It needs `operator:read`, and returns JSON. A server sets a payload when it forwards the call.
inline constexpr const char* snapshot_schedule_call = "snapshot-schedule";

}  // namespace drover::agent
