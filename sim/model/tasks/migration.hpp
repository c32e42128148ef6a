// When an allocation may start without the data of the one that it replaces.
#pragma once

#include "engine/schema/request.pb.h"
#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

inline constexpr Duration migration_timeout = std::chrono::minutes{10};

// Whether the request reads the allocation's predecessor, or the node of that predecessor.
[[nodiscard]] bool is_source_lookup(const Allocation& allocation, const schema::Request& request);
void source_looked_up(Allocation& allocation, const schema::Response& response);
void data_arriving(Allocation& allocation, std::uint64_t bytes, Instant now);

// The IDs are raw. `source` is empty if the directory starts empty.
void judge_fetch(Allocation& allocation, const std::string& source, const std::string& node,
                 StepContext& context);
void judge_inheritance(Allocation& allocation, const std::string& source, StepContext& context);

}  // namespace drover::sim::task_model
