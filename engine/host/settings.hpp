// Converts between the engines' configurations and the settings of the boundary. One list names the
// member behind each field, and serves both directions.
#pragma once

#include <memory>

#include "engine/base/result.hpp"
#include "engine/client/client.hpp"
#include "engine/host/host.pb.h"
#include "engine/server/server.hpp"

namespace drover::host {

// The longest duration that a host may give, so that no sum of times overflows.
inline constexpr Duration duration_max = std::chrono::hours{24 * 366};

// Reads `settings`, `time_zones` and what else lies in a message of its own. Fails for a value that
// the engine cannot work with, and names it.
[[nodiscard]] Result<void> read_settings(const wire::ServerConfig& from, server::Config& config);
[[nodiscard]] Result<void> read_settings(const wire::ClientConfig& from, client::Config& config);

// For hosts. A value that is today's default is left out, so the other release keeps its own.
void write_settings(const server::Config& config, wire::ServerConfig& out);
void write_settings(const client::Config& config, wire::ClientConfig& out);

}  // namespace drover::host
