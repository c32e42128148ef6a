// Counts how often the engine's SOMETIMES probes are reached in this process.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace drover::sim {

struct Probe {
    std::uint64_t id{};
    std::string_view name, place;
};

// The build generates this table with list_probes.py.
[[nodiscard]] std::span<const Probe> all_probes();
[[nodiscard]] std::uint64_t times_reached(const Probe& probe);

}  // namespace drover::sim
