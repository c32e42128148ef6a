// Hands the cluster's state to the `sim` program beside this one. Snapshots and jobs hold secrets,
// so they are passed in memory.
#pragma once

#include <span>

#include "agent/cli/command.hpp"
#include "engine/schema/job.pb.h"

namespace drover::agent::cli {

inline constexpr int simulation_error = 2;  // as in `sim`

inline constexpr FlagSpec max_outage_flag{
    "max-outage", true, "how long a service may have no instance in a what-if (default: 1m)"};
inline constexpr FlagSpec assume_broken_flag{
    "assume-broken", true,
    "in a what-if, assume that the new version `crashes` or stays `unhealthy`, and show what the "
    "rollback costs"};
inline constexpr FlagSpec what_if_flag{
    "what-if", false, "only predict the result, with the exit codes of `operator what-if`"};

// Adds the values of `passed_flags` and a snapshot to the arguments. Returns the exit code.
[[nodiscard]] int run_simulator(const Invocation& invocation, std::vector<std::string> arguments,
                                std::span<const FlagSpec> passed_flags);

// The same for `sim what-if`, which also gets the jobs to run and the health of the servers.
[[nodiscard]] int run_what_if(const Invocation& invocation, std::vector<std::string> options,
                              const std::vector<schema::Job>& jobs = {},
                              std::span<const FlagSpec> passed_flags = {&max_outage_flag, 1});

// Runs `sim` on the snapshot, and returns the JSON that it prints.
[[nodiscard]] Result<schema::JsonValue> simulate(const std::string& snapshot,
                                                 std::vector<std::string> arguments);

}  // namespace drover::agent::cli
