// Compares an update from the authority with a replica's state, and plans the log entries that make
// the two equal.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "engine/schema/region.pb.h"
#include "engine/state/view.hpp"

namespace drover::regions {

// A batch is closed when it has this size.
inline constexpr std::size_t batch_bytes = std::size_t{512} << 10;

struct ReplicationPlan {
    // Removals come first, so that nothing delays a revocation. No object precedes one that it
    // refers to. The field `region` is not set yet.
    std::deque<schema::RegionChange> batches;
    // Describes up to ten namespaces and pools that the authority lacks, but that are in use here.
    std::vector<std::string> kept;
};

[[nodiscard]] ReplicationPlan plan_replication(const state::StateView& view,
                                               const schema::ReplicationUpdate& update);

}  // namespace drover::regions
