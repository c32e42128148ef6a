// Compares an update from the authority with a replica's state, and plans the log entries that make
// the two equal.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::regions {

// A batch is closed when it has this size.
inline constexpr std::size_t batch_bytes = std::size_t{512} << 10;

struct ObjectList {
    std::size_t count{};
    std::string first_names;  // of up to ten objects
};

struct ReplicationPlan {
    // Removals come first, so that nothing delays a revocation. No object precedes one that it
    // refers to. The field `region` is not set yet.
    std::deque<schema::RegionChange> batches;
    // Describes up to ten objects that the authority lacks, but that are in use here.
    std::vector<std::string> kept;
    // What the batches do to the objects of this region.
    ObjectList removed, changed, added;
};

[[nodiscard]] ReplicationPlan plan_replication(const state::StateView& view,
                                               const schema::ReplicationUpdate& update);

// Returns why the replica must wait for an operator, with the difference. It is empty if the plan
// neither takes the replica back nor replaces objects that the region had before it joined.
[[nodiscard]] std::string reason_to_hold(const schema::Region& replica,
                                         const schema::ReplicationUpdate& update,
                                         const ReplicationPlan& plan);

}  // namespace drover::regions
