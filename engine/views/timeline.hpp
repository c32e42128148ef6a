// Merges the recent versions, deployments, evaluations and task events of a job.
#pragma once

#include <algorithm>
#include <vector>

#include "engine/schema/view.pb.h"
#include "engine/state/view.hpp"

namespace drover::views {

// Returns the newest event first.
[[nodiscard]] std::vector<schema::TimelineEvent> job_timeline(const state::StateView& view,
                                                              const schema::Job& job);
[[nodiscard]] schema::TimelineEvent version_event(const schema::Job& job);

// Returns the `count` rows with the greatest `index_of`, the greatest first. `rows` holds pointers.
template <class Row>
[[nodiscard]] std::vector<const Row*> latest(const auto& rows, std::size_t count, auto index_of) {
    std::vector<const Row*> kept;
    for (const auto& row : rows) {
        const auto index = std::invoke(index_of, &*row);
        if (kept.size() == count && index <= std::invoke(index_of, kept.back())) continue;
        kept.insert(std::ranges::upper_bound(kept, index, std::greater{}, index_of), &*row);
        if (kept.size() > count) kept.pop_back();
    }
    return kept;
}

}  // namespace drover::views
