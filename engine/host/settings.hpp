// Converts between the engines' Config structs and the settings messages of the host boundary. One
// table maps each field to its member and is used in both directions.
#pragma once

#include <memory>

#include "engine/base/result.hpp"
#include "engine/client/client.hpp"
#include "engine/host/host.pb.h"
#include "engine/server/server.hpp"

namespace drover::host {

// The longest duration that a host may configure. The limit keeps sums of times from overflowing.
inline constexpr Duration duration_max = std::chrono::hours{24 * 366};

// Reads `settings`, `time_zones` and the other nested messages. If a value is invalid, fails with
// an error that names the field.
[[nodiscard]] Result<void> read_settings(const wire::ServerConfig& from, server::Config& config);
[[nodiscard]] Result<void> read_settings(const wire::ClientConfig& from, client::Config& config);

// Hosts call these. Values equal to this release's defaults are omitted, so that an engine of
// another release uses its own defaults.
void write_settings(const server::Config& config, wire::ServerConfig& out);
void write_settings(const client::Config& config, wire::ClientConfig& out);

}  // namespace drover::host
