// What operators do with a cluster, done with the command line of a release: so that there is
// something of every kind in its state and on its disks.
#pragma once

#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {

// "web" runs three times, "encode" was dispatched once and is done, "nightly" waits for midnight;
// there are a namespace, a node pool, a tagged version, and a word about the scheduler.
void live(Agents& agents, const Program& program);

// Runs the command against the first server, expects exit code 0, and returns what was printed.
std::string done(Agents& agents, const Program& program, std::vector<std::string> words);

}  // namespace drover::agent::releases
