// Keeps a minority of the servers running but cut off while the others must converge.
#pragma once

#include <cstdint>
#include <set>

namespace drover::sim {

class World;

// The cut begins as soon as the other servers are a quorum by themselves. That is at once, unless a
// server is out of the group or has a damaged disk.
void cut_off_minority(World& world, const std::set<std::uint32_t>& minority);

}  // namespace drover::sim
