#include "engine/scheduler/placement/spread_survivors.hpp"

#include <algorithm>
#include <deque>
#include <set>

#include "engine/scheduler/placement/spread_scores.hpp"
#include "engine/schema/job.pb.h"

namespace drover::scheduler {

void put_survivors_first(const state::StateView& view, const GroupShape& shape,
                         std::span<state::AllocationPtr> rows) {
    // A `per_alloc` volume belongs to an index, so the lowest indexes must stay.
    if (shape.spreads.empty() ||
        std::ranges::any_of(shape.group->volumes(), &schema::VolumeRequest::per_alloc))
        return;
    SpreadScores scores{shape};
    std::map<std::uint32_t, std::deque<std::size_t>> buckets;  // positions in `rows`
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (const auto node = view.node(rows[i]->node_id))
            buckets[scores.bucket_of(*node)].push_back(i);
    }
    std::set<Uuid> survivors;
    while (std::ssize(survivors) < shape.count && !buckets.empty()) {
        const auto best = std::ranges::min_element(buckets, {}, [&](const auto& bucket) {
            return std::pair{-scores.score(bucket.first), bucket.second.front()};
        });
        survivors.insert(rows[best->second.front()]->id);
        scores.count(best->first, +1);
        best->second.pop_front();
        if (best->second.empty()) buckets.erase(best);
    }
    std::ranges::stable_partition(rows,
                                  [&](const auto& row) { return survivors.contains(row->id); });
}

}  // namespace drover::scheduler
