// The subcommands of `sim`. Each returns the exit code.
#pragma once

#include "sim/cli/arguments.hpp"

namespace drover::sim {

[[nodiscard]] int coverage_command(const Arguments& arguments);
[[nodiscard]] int crash_points_command(const Arguments& arguments);
[[nodiscard]] int downtime_command(const Arguments& arguments);
[[nodiscard]] int expand_command(const Arguments& arguments);
[[nodiscard]] int explore_command(const Arguments& arguments);
[[nodiscard]] int hunt_command(const Arguments& arguments);
[[nodiscard]] int import_command(const Arguments& arguments);
[[nodiscard]] int prove_upgrade(const Arguments& arguments);
[[nodiscard]] int real_check_command(const Arguments& arguments);
[[nodiscard]] int real_run_command(const Arguments& arguments);
[[nodiscard]] int replay_command(const Arguments& arguments);
[[nodiscard]] int shrink_command(const Arguments& arguments);
[[nodiscard]] int state_command(const Arguments& arguments);
[[nodiscard]] int timeline_command(const Arguments& arguments);
[[nodiscard]] int upgrade_plan_command(const Arguments& arguments);
[[nodiscard]] int what_if_command(const Arguments& arguments);

}  // namespace drover::sim
