// Does a new version of a group need new allocations, or can the old ones be told? What a task is
// started from makes the difference; what only servers look at does not.
#pragma once

#include <string>

#include "engine/state/types.hpp"

namespace drover::scheduler {

// The group is in both versions, and its allocations have to be replaced.
[[nodiscard]] bool needs_replacement(const schema::Job& old_job, const schema::Job& new_job,
                                     const std::string& group);
// The same for stored jobs, whose groups are found by their index. Neither may be null.
[[nodiscard]] bool needs_replacement(const state::JobPtr& old_job, const state::JobPtr& new_job,
                                     const std::string& group);

}  // namespace drover::scheduler
