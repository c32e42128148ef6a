// What the machines of servers and nodes have in common: a clock, and the faults of their CPU and
// disk.
#pragma once

#include <optional>

#include "sim/scenario/dice.hpp"
#include "sim/world/kernel/clock.hpp"

namespace drover::sim {

// Operations take longer until a certain time.
struct Slowdown {
    Instant until{};
    std::optional<Distribution> delay{};  // none: an operation waits for the end

    [[nodiscard]] Duration draw(Instant now, Prng& prng) const {
        if (now >= until) return {};
        return delay ? delay->draw(prng) : until - now;
    }
};

// A crash point is the moment after a write, after its sync, or after a send.
struct PlannedCrash {
    std::uint64_t point{};        // counts from 1, on this machine
    std::uint64_t kept_writes{};  // so many of the unsynced writes reach the disk
    Duration downtime{};
};

struct Hardware {
    MachineClock clock;
    Slowdown cpu, disk;
    std::uint64_t crash_points{};  // that the machine has passed
    std::optional<PlannedCrash> planned_crash;
};

}  // namespace drover::sim
