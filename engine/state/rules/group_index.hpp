// Finds a group by its name in logarithmic time. A job may have thousands of groups, and many loops
// look one up for each allocation.
#pragma once

#include <algorithm>
#include <string_view>

#include "engine/state/types.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::state {

// Returns a pointer to the same job. If the job has many groups, the pointer and all its copies
// also own an index of them. The groups must not change afterwards.
[[nodiscard]] JobPtr with_group_index(JobPtr job);

// Returns null if the job is null or has no such group. Without an index the search is linear.
[[nodiscard]] const schema::TaskGroup* indexed_group(const JobPtr& job, std::string_view name);

// Finds a group's row in a job summary or a deployment, or returns null. Drover writes these rows
// in the order of their names. A binary search that misses is followed by a linear one, so that the
// result does not depend on that order.
template <class Rows>
[[nodiscard]] auto row_of_group(Rows& rows, std::string_view name) -> decltype(&*rows.begin()) {
    auto low = rows.begin();
    for (auto high = rows.end(); low != high;) {
        const auto middle = low + (high - low) / 2;
        if (middle->group() < name) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    const auto is_it = [name](const auto& row) { return row.group() == name; };
    if (low == rows.end() || !is_it(*low)) low = std::find_if(rows.begin(), rows.end(), is_it);
    return low == rows.end() ? nullptr : &*low;
}

}  // namespace drover::state
