// A request about an agent itself: its log, host data, a profile, or its node's metadata. Any agent
// can forward the request to the target.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/uuid.hpp"

namespace drover::agent {

struct DebugRequest {
    // The values match those in node_request.proto.
    enum class Kind : std::uint8_t { monitor, log_file, host, profile, read_meta, change_meta };

    Kind kind{};
    // If neither `node` nor `server` is set, the target is the agent that received the request.
    std::optional<Uuid> node{};
    std::string server{};  // a server's name, its id, or "leader"
    // Holds the log level of a monitor, the name of a profile, or metadata changes as a JSON
    // object.
    std::string subject{};
    bool other_form{};        // log lines as JSON, or a profile as text
    std::uint32_t seconds{};  // duration of a profile
    std::string token{};      // the caller's ACL token
    std::string region{};     // empty means this agent's region
};

constexpr std::uint32_t profile_seconds_max = 600;
// API clients match this text, so it must not change.
constexpr const char* unknown_server_text = "unknown Nomad server ";

// Returns the required capability, spelled as schema::AccessCheck expects it.
[[nodiscard]] inline const char* required_capability(const DebugRequest& inspection) {
    using Kind = DebugRequest::Kind;
    if (inspection.kind == Kind::read_meta) return "node:read";
    if (inspection.kind == Kind::change_meta) return "node:write";
    return inspection.kind == Kind::profile ? "agent:write" : "agent:read";
}

}  // namespace drover::agent
