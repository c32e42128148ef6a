// Requests to the node that holds an allocation, as they travel between agents.
#pragma once

#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "agent/streams/debug_request.hpp"
#include "agent/streams/exec_stream.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::agent {

// Who asks: a token or a node. Where all is empty, the caller is anonymous.
struct Credential {
    std::string token{};
    std::string node_id{};      // 16 raw bytes
    std::string node_secret{};  // is never part of an opening
    std::string data_proof{};   // stands in for it there
};
// Of this agent's own node, which has started. It is nobody's where the secret cannot be read.
[[nodiscard]] Credential node_credential(const Config& config, const Uuid& node);

// A node asks another one for what the tasks of an allocation have kept.
[[nodiscard]] std::string opening_for_data(const Uuid& node, const Uuid& allocation,
                                           const Credential& heir);
[[nodiscard]] std::string opening_for(const Uuid& node, const FileRequest& request);
[[nodiscard]] std::string opening_for(const Uuid& node, const TaskWish& wish);
[[nodiscard]] std::string opening_for(const Uuid& node, const CommandWish& wish);
[[nodiscard]] std::string opening_for(const Inspection& inspection);

struct NodeRequest {
    std::optional<Uuid> node;  // none: it was malformed
    std::optional<FileRequest> file;
    std::optional<TaskWish> wish;        // instead
    std::optional<CommandWish> command;  // instead
    Credential who{};
    std::optional<Inspection> inspection{};  // instead; it may name a server, and no node
};
// None where the bytes cannot be decoded.
[[nodiscard]] std::optional<NodeRequest> read_opening(const std::string& bytes);

}  // namespace drover::agent
