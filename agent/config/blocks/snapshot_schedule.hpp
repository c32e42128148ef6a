// The `snapshot_schedule` block of a server's configuration.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/base/time.hpp"

namespace drover::agent {

class ConfigBlock;

struct SnapshotScheduleBlock {
    Duration interval = std::chrono::hours{1};
    std::uint64_t retain = 30;
    std::string path;
    std::map<std::string, std::string> s3;  // only the keys that are set

    [[nodiscard]] bool is_enabled() const { return !path.empty() || !s3.empty(); }
};

// Throws a ConfigError.
void read_snapshot_schedule(ConfigBlock& root, SnapshotScheduleBlock& schedule);

}  // namespace drover::agent
