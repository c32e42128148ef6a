// What one agent is asked about itself, through any other: its log, its machine, a profile, or the
// metadata of its node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/uuid.hpp"

namespace drover::agent {

struct Inspection {
    // Numbers as in node_request.proto.
    enum class Kind : std::uint8_t { monitor, log_file, host, profile, read_meta, change_meta };

    Kind kind{};
    // With neither of the two, the asked agent itself is meant.
    std::optional<Uuid> node{};
    std::string server{};  // its name, its id, or "leader"
    // The level of a monitor, the name of a profile, or changes of metadata as a JSON object.
    std::string subject{};
    bool other_form{};        // a monitor's lines as JSON, or a profile as text
    std::uint32_t seconds{};  // of a profile
    std::string token{};      // of the caller
};

constexpr std::uint32_t profile_seconds_max = 600;
// Programs match these words.
constexpr const char* unknown_server_text = "unknown Nomad server ";

// In the words of schema::AccessCheck.
[[nodiscard]] inline const char* need_for(const Inspection& inspection) {
    using Kind = Inspection::Kind;
    if (inspection.kind == Kind::read_meta) return "node:read";
    if (inspection.kind == Kind::change_meta) return "node:write";
    return inspection.kind == Kind::profile ? "agent:write" : "agent:read";
}

}  // namespace drover::agent
