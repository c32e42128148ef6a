// The right that each piece of work on a node needs, in the words of schema::AccessCheck. The HTTP
// API and the streams between agents both take it from here.
#pragma once

#include <string>

#include "agent/streams/file_stream.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::schema {
class Allocation;
class Task;
}  // namespace drover::schema

namespace drover::agent {

constexpr const char* need_for_commands = "alloc-exec";
constexpr const char* need_for_node_commands = "alloc-node-exec";  // besides the first
constexpr const char* need_for_kept_data = "take-data";

[[nodiscard]] const char* need_for(const FileRequest& request);
[[nodiscard]] const char* need_for(const TaskWish& wish);
// The wish is about the whole node, whatever allocation it names.
[[nodiscard]] bool is_about_node(const TaskWish& wish);

// Null where the allocation's group has no such task.
[[nodiscard]] const schema::Task* task_in(const schema::Allocation& allocation,
                                          const std::string& name);
// A command in this task sees the files of the node. `runs_here` says that the node is this
// agent's, which alone knows whether it can isolate Java.
[[nodiscard]] bool sees_node(const schema::Allocation& allocation, const std::string& task,
                             bool runs_here);

}  // namespace drover::agent
