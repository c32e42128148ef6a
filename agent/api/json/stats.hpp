// The resource usage of the host and its allocations, in the format of Nomad's stats. These
// functions block for a short sampling interval.
#pragma once

#include <string>

#include "drivers/shared/fingerprint/usage.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue host_stats_json(const std::string& alloc_dir);
// Measures one task, or all of the allocation's tasks if `task` is empty.
[[nodiscard]] schema::JsonValue allocation_stats_json(
    const Uuid& allocation, const std::string& task, const drivers::MainProcesses& main,
    const std::map<std::string, drivers::ReportedUsage>& reported);

}  // namespace drover::agent
