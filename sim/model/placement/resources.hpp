// Counts CPU, memory, disk, ports, cores and devices. The amounts come from the jobs, and not from
// what the scheduler says that it has granted.
#pragma once

#include <cstdint>
#include <string>

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

struct Amounts {
    std::int64_t cpu{}, memory{}, disk{};
};

[[nodiscard]] std::int64_t speed_of(const schema::Core& core);
[[nodiscard]] bool is_reservable(const schema::Node& node, const schema::Core& core);
// The model does not choose cores, so it knows their share of the CPU only if all are equally fast.
[[nodiscard]] bool knows_cpu_load(const Host& host, const schema::TaskGroup& group);

[[nodiscard]] Amounts capacity_of(const schema::Node& node);
// Returns what the host's allocations and one more of this group take together.
[[nodiscard]] Amounts load_with(const Host& host, const schema::TaskGroup& group);
[[nodiscard]] Fit resources_fit(const Host& host, const schema::TaskGroup& group);
// Names a resource of which a new allocation has not got what its job asks, or returns "".
[[nodiscard]] std::string wrong_grant(const Host& host, const Instance& placed,
                                      bool oversubscribes);

}  // namespace drover::sim::model
