// Maps each request to a node to the ACL capability that it requires, spelled as
// schema::AccessCheck expects. The HTTP API and the streams between agents both use this mapping.
#pragma once

#include <string>

#include "agent/streams/file_stream.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::schema {
class Allocation;
class Task;
}  // namespace drover::schema

namespace drover::agent {

constexpr const char* exec_capability = "alloc-exec";
// required in addition to alloc-exec
constexpr const char* node_exec_capability = "alloc-node-exec";
constexpr const char* migration_capability = "take-data";

[[nodiscard]] const char* required_capability(const FileRequest& request);
[[nodiscard]] const char* required_capability(const TaskRequest& operation);
// Returns true if the request applies to the whole node. Its allocation id is then ignored.
[[nodiscard]] bool is_about_node(const TaskRequest& operation);

// Returns null if the allocation's group has no such task.
[[nodiscard]] const schema::Task* task_in(const schema::Allocation& allocation,
                                          const std::string& name);
// Returns true if a command in this task can see the host's file system. `runs_here` is true on the
// task's own node, which alone knows whether the java driver can isolate tasks.
[[nodiscard]] bool sees_node(const schema::Allocation& allocation, const std::string& task,
                             bool runs_here);

}  // namespace drover::agent
