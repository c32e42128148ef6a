#include "engine/state/apply/restored_indexes.hpp"

#include <algorithm>

#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/borrowed_view.hpp"
#include "engine/state/rows.hpp"

namespace drover::state {

RestoredIndexes::RestoredIndexes(const Tables& snapshot, std::uint64_t limit) : limit_{limit} {
    const auto add = [this](const schema::Job& version) {
        Changes& changes = jobs_[key_of(version)];
        changes[version.create_index()] = changes[version.job_modify_index()] = 0;
    };
    for (const JobPtr& version : snapshot.of<JobVersions>().all()) add(*version);
    for (const AllocationPtr& row : snapshot.of<Allocations>().all()) add(*row->job);
    const StateView view = borrowed_view(snapshot);
    for (auto& [key, changes] : jobs_) {
        if (const auto deployment = view.latest_deployment(key))
            changes[deployment->create_index()] = 0;
        const JobPtr job = view.job(key);
        std::uint64_t highest = limit;
        for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
            // If indexes run out, the oldest versions share one. A purged job's stay below it.
            const std::uint64_t lowest = job && change->first > job->create_index() ? 2 : 1;
            highest = std::min(highest, std::max(std::min(highest, change->first), lowest + 1) - 1);
            change->second = highest;
        }
    }
}

std::uint64_t RestoredIndexes::of(const JobKey& job, std::uint64_t index) const {
    const auto changes = jobs_.find(job);
    if (changes == jobs_.end()) return std::min(index, limit_);
    const auto next = changes->second.upper_bound(index);
    return std::min(index, next == changes->second.end() ? limit_ : next->second);
}

}  // namespace drover::state
