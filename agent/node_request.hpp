// Requests to the node that holds an allocation, as they travel between agents.
#pragma once

#include <optional>
#include <string>

#include "agent/backend.hpp"
#include "agent/running_command.hpp"
#include "agent/task_wishes.hpp"

namespace drover::agent {

[[nodiscard]] std::string opening_for(const Uuid& node, const FileRequest& request);
[[nodiscard]] std::string opening_for(const Uuid& node, const TaskWish& wish);
[[nodiscard]] std::string opening_for(const Uuid& node, const CommandWish& wish);

struct NodeRequest {
    std::optional<Uuid> node;  // none: it was malformed
    std::optional<FileRequest> file;
    std::optional<TaskWish> wish;        // instead
    std::optional<CommandWish> command;  // instead
};
// None where the bytes cannot be decoded.
[[nodiscard]] std::optional<NodeRequest> read_opening(const std::string& bytes);

}  // namespace drover::agent
