// Builds a complete world: the simulated cluster with all workloads, fault sources and checkers.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/world/world.hpp"

namespace drover::sim {

// The new world has no events yet: neither its machines nor its parts have been started.
[[nodiscard]] World make_world(const Scenario& scenario, std::uint64_t seed, Trace trace,
                               Background& background,
                               const std::function<void(Parts&)>& add_parts = {});

}  // namespace drover::sim
