// Encodes and decodes the requests that agents send to the node that holds an allocation. The
// encoded request is the first message of a stream and is called its opening.
#pragma once

#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "agent/streams/debug_request.hpp"
#include "agent/streams/exec_stream.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::agent {

// Identifies the caller by an ACL token or as a node. If all fields are empty, the caller is
// anonymous.
struct Credential {
    std::string token{};
    std::string node_id{};      // 16 raw bytes
    std::string node_secret{};  // never sent in an opening
    std::string data_proof{};   // the migration token, which is sent instead of the secret
};
// Returns the credential of this agent's node, which must have started. The credential is anonymous
// if the node's secret cannot be read.
[[nodiscard]] Credential node_credential(const Config& config, const Uuid& node);

// Encodes the request with which one node fetches an allocation's data from another node.
[[nodiscard]] std::string opening_for_migration(const Uuid& node, const Uuid& allocation,
                                                const Credential& replacement);
[[nodiscard]] std::string opening_for(const Uuid& node, const FileRequest& request);
[[nodiscard]] std::string opening_for(const Uuid& node, const TaskRequest& operation);
[[nodiscard]] std::string opening_for(const Uuid& node, const ExecRequest& operation);
[[nodiscard]] std::string opening_for(const DebugRequest& inspection);
// Wraps one of the openings above for a server that is to pass it on.
[[nodiscard]] std::string opening_for_region(const std::string& region, const std::string& opening);

struct NodeRequest {
    std::optional<Uuid> node;  // empty if the id is missing or malformed
    std::optional<FileRequest> file;
    std::optional<TaskRequest> operation;  // set instead of `file`
    std::optional<ExecRequest> command;    // set instead of `file`
    Credential credential{};
    // This is set instead of `file`. A debug request may name a server rather than a node.
    std::optional<DebugRequest> inspection{};
    // If `region` is set, the stream goes on to that region with `inner_opening`.
    std::string region{}, inner_opening{};
};
// Returns nullopt if the bytes cannot be decoded.
[[nodiscard]] std::optional<NodeRequest> read_opening(const std::string& bytes);

}  // namespace drover::agent
