// Reads what a job in the state asks for. Checks use these and never the scenario's `load`, which
// scaling, reverts, restores and child jobs leave behind.
#pragma once

#include <cstdint>
#include <string_view>

namespace drover::schema {
class Job;
class Node;
class TaskGroup;
}  // namespace drover::schema

namespace drover::sim {

// Null if the job has no such group.
[[nodiscard]] const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name);
// The counts of all groups together. For a system job, this is its allocations on each node.
[[nodiscard]] std::uint32_t desired_count(const schema::Job& job);
[[nodiscard]] bool runs_on_every_node(const schema::Job& job);
// By the job's node pool and its constraint on the node class.
[[nodiscard]] bool allows_node(const schema::Job& job, const schema::Node& node);
[[nodiscard]] bool needs_distinct_hosts(const schema::Job& job);
// Its simulated tasks exit with a code other than 0.
[[nodiscard]] bool is_meant_to_fail(const schema::Job& job);

}  // namespace drover::sim
