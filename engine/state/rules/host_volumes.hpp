// Lookups and rules of dynamic host volumes and their sticky claims.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/state/view.hpp"
#include "engine/state/volume_totals.hpp"

namespace drover::state {

inline constexpr std::size_t volumes_per_node_max = 1'000;

// The volumes include those whose creation has failed.
[[nodiscard]] VolumesByNode::Range volumes_on(const Tables& tables, const Uuid& node);
// `name` is a namespace and a volume's name. The range has at most one volume of each node.
[[nodiscard]] VolumesByName::Range volumes_named(const Tables& tables, const JobKey& name);
[[nodiscard]] ClaimsByJob::Range claims_of(const Tables& tables, const JobKey& job);
// Returns null if the allocations of this name have no claim on a volume of that name.
[[nodiscard]] VolumeClaims::Pointer find_claim(const Tables& tables, const JobKey& job,
                                               std::string_view allocation,
                                               std::string_view volume);

// Returns the allocations that use the volume and are not terminal.
[[nodiscard]] std::vector<AllocationPtr> users_of(const StateView& view,
                                                  const schema::HostVolume& volume);

// Returns why the node cannot hold the volume beside its others, or an empty text if it can.
[[nodiscard]] std::string lack_of_room(const Tables& tables, const schema::Node& node,
                                       const schema::HostVolume& volume);

[[nodiscard]] tl::unexpected<Error> no_such_volume();

}  // namespace drover::state
