// What allocations, variables and host volumes count against a quota.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "engine/state/kinds.hpp"

namespace drover::state {

struct Consumption {
    enum Resource : std::uint8_t {
        cpu,
        cores,
        memory,
        memory_max,
        secrets,
        variables,
        host_volumes
    };

    std::array<std::int64_t, host_volumes + 1> amounts{};  // storage is counted in bytes
    std::map<std::string, std::int64_t> devices{};         // by "vendor/type/model"; no count is 0

    void add(const Consumption& other, std::int64_t times);
    friend bool operator==(const Consumption&, const Consumption&) = default;
};

// `resources` were given to an allocation of the job's group.
[[nodiscard]] Consumption consumption_of(const JobPtr& job, std::string_view group,
                                         const schema::AllocatedResources& resources);
// A terminal allocation consumes nothing.
[[nodiscard]] Consumption consumption_of(const AllocationRow& row);
[[nodiscard]] Consumption consumption_of(const schema::Variable& variable);
[[nodiscard]] Consumption consumption_of(const schema::HostVolume& volume);

// The sums are kept by namespace and node pool. An allocation counts for the pool of its job.
using ConsumerKey = std::pair<std::string, std::string>;
[[nodiscard]] ConsumerKey consumer_of(const AllocationRow& row);
[[nodiscard]] ConsumerKey consumer_of(const schema::Variable& variable);
[[nodiscard]] ConsumerKey consumer_of(const schema::HostVolume& volume);

}  // namespace drover::state
