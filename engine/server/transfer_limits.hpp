// The sizes and timeouts of a snapshot transfer between servers.
#pragma once

#include <cstdint>

#include "engine/base/time.hpp"

namespace drover::server {

struct TransferLimits {
    std::uint64_t part_bytes = std::uint64_t{1} << 20;
    std::uint64_t window_bytes = std::uint64_t{8} << 20;  // under way and not confirmed
    Duration patience = std::chrono::milliseconds{500};
    std::uint32_t fruitless_rounds_max = 20;  // then nobody is there, and consensus asks again
    // How long the log is kept for a follower that holds the whole file and has yet to load it.
    Duration load_patience = std::chrono::seconds{60};
};

}  // namespace drover::server
