// The check "cause": everything that waits has a cause that an operator can read, and a job that
// runs as it should has none that asks for attention.
#pragma once

#include <cstdint>

#include "engine/base/time.hpp"

namespace drover::sim {

class World;

class CauseChecker {
public:
    // Runs periodically.
    void check(World& world);

private:
    Instant next_check_{};
    std::uint64_t checked_index_{};
};

}  // namespace drover::sim
