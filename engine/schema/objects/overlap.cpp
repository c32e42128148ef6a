#include "engine/schema/objects/overlap.hpp"

#include "engine/schema/job.pb.h"
#include "engine/schema/objects/surge.hpp"

namespace drover::schema {

NameUse name_use(const TaskGroup& group, bool is_extra,
                 std::pair<std::uint64_t, std::uint64_t> version, bool allowed_by_default) {
    const bool forbids = !overlap_obstacle(group).empty();
    const bool allows = group.has_allow_overlap() ? group.allow_overlap() : allowed_by_default;
    return {is_extra, allows && !forbids, forbids, version};
}

bool waits_for_name(const NameUse& waiter, const NameUse& holder) {
    // A canary exists to run beside other versions. It need not run beside a copy of itself.
    if (waiter.is_extra || holder.is_extra)
        return holder.forbids_overlap && waiter.version == holder.version;
    // The waiter decides, so that a new version can end the wait for an old one.
    return !waiter.allows_overlap || holder.forbids_overlap;
}

}  // namespace drover::schema
