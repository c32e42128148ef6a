// What the machine and its allocations use, in the form of Nomad's statistics. Measuring takes a
// moment, in which the caller waits.
#pragma once

#include <string>

#include "drivers/shared/fingerprint/usage.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue use_of_host(const std::string& alloc_dir);
// Of all its tasks, or of one.
[[nodiscard]] schema::JsonValue use_of_allocation(const Uuid& allocation, const std::string& task,
                                                  const drivers::MainProcesses& main);

}  // namespace drover::agent
