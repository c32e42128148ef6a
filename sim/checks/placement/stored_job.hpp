// Helpers that read the requirements of a job stored in the state. Checks must use the stored job,
// because the scenario's `load` is out of date after scaling, reverts and restores, and has no
// child jobs.
#pragma once

#include <cstdint>
#include <string_view>

namespace drover::schema {
class Job;
class Node;
class TaskGroup;
}  // namespace drover::schema

namespace drover::sim {

// Returns null if the job has no such group.
[[nodiscard]] const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name);
// Returns the sum of all group counts. For a system job, this is the number of allocations per
// node.
[[nodiscard]] std::uint32_t desired_count(const schema::Job& job);
[[nodiscard]] bool runs_on_every_node(const schema::Job& job);
// Considers only the job's node pool and its constraint on the node class.
[[nodiscard]] bool allows_node(const schema::Job& job, const schema::Node& node);
[[nodiscard]] bool needs_distinct_hosts(const schema::Job& job);

}  // namespace drover::sim
