// How much of a node an allocation takes, and how much a node has. Servers and nodes share these
// rules, so that they agree on what fits.
#pragma once

#include <cstdint>

namespace drover::schema {

class AllocatedResources;
class Node;

struct ResourceAmounts {
    std::int64_t cpu_mhz{}, memory_mb{}, memory_max_mb{}, disk_mb{};

    void add(const ResourceAmounts& other, std::int64_t times = 1) {
        cpu_mhz += times * other.cpu_mhz;
        memory_mb += times * other.memory_mb;
        memory_max_mb += times * other.memory_max_mb;
        disk_mb += times * other.disk_mb;
    }
};

// Tasks that end before the main tasks, those beside them, and those after them never run at the
// same time, so the largest of the three sums counts. A task with cores keeps them throughout.
[[nodiscard]] ResourceAmounts peak_amounts(const AllocatedResources& resources);
// The node's resources without the reserved ones.
[[nodiscard]] ResourceAmounts allocatable_amounts(const Node& node);

}  // namespace drover::schema
