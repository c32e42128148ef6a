// Runs typical operator commands with a release's CLI, so that the cluster's state and disks hold
// an object of every kind.
#pragma once

#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {

// Afterwards, "web" has three running allocations and a tagged version, "encode" has one finished
// dispatch, and "nightly" is scheduled for midnight. The cluster also has a namespace, a node pool,
// a variable and a changed scheduler setting.
void populate(Agents& agents, const Program& program);

// Runs the command against the first server, expects exit code 0, and returns what was printed.
std::string expect_success(Agents& agents, const Program& program, std::vector<std::string> words);

}  // namespace drover::agent::releases
