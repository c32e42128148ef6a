// Fits the indexes of a snapshot into a log that is shorter than the one that wrote it.
//
// There may be fewer indexes left than the snapshot has, so not all can stay distinct. Within each
// job, the order of its versions and of its latest deployment is kept, and every other row keeps
// its place among those. placement_order.hpp orders the allocations between two versions.
#pragma once

#include <cstdint>
#include <map>

#include "engine/state/tables.hpp"

namespace drover::state {

class RestoredIndexes {
public:
    // `limit` is the index of the restore.
    RestoredIndexes(const Tables& snapshot, std::uint64_t limit);

    // The result never decreases with `index`, and exceeds neither it nor the limit.
    [[nodiscard]] std::uint64_t of(const JobKey& job, std::uint64_t index) const;

private:
    // For each index at which a job changed, the highest result for anything before that change.
    using Changes = std::map<std::uint64_t, std::uint64_t>;

    std::uint64_t limit_;
    std::map<JobKey, Changes> jobs_;
};

}  // namespace drover::state
