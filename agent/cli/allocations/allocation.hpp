// Resolves a command's arguments to an allocation and a task.
#pragma once

#include <string>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// Finds an allocation by ID prefix. If `id` looks like a job name, the error suggests the command
// `for_job`.
[[nodiscard]] schema::JsonValue find_allocation(const Invocation& invocation, const std::string& id,
                                                const std::string& for_job = "job allocs");

// Resolves the first argument to an allocation. With -job, the argument is a job, and the result is
// its newest allocation, preferring running ones; -group restricts the choice to one group.
// `command`, such as "alloc logs", is used in error messages.
[[nodiscard]] schema::JsonValue meant_allocation(const Invocation& invocation,
                                                 const std::string& command);

// Returns `named`, or the allocation's only task if `named` is empty.
[[nodiscard]] std::string meant_task(const std::string& named, const schema::JsonValue& allocation);

}  // namespace drover::agent::cli
