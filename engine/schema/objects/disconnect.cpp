// See disconnect.hpp.
#include "engine/schema/objects/disconnect.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/schema/job.pb.h"

namespace drover::schema {
namespace {

Duration sum(std::initializer_list<Duration> parts) {
    std::int64_t total = 0;
    for (const Duration part : parts) total = saturating_add(total, part.count());
    return Duration{total};
}

}  // namespace

Duration lost_after(const TaskGroup& group) {
    return Duration{group.has_disconnect() ? group.disconnect().lost_after()
                                           : group.max_client_disconnect()};
}

std::optional<Duration> stop_on_client_after(const TaskGroup& group) {
    const Duration limit{group.has_disconnect() ? group.disconnect().stop_on_client_after()
                                                : group.stop_after_client_disconnect()};
    return limit > Duration::zero() ? std::optional{limit} : std::nullopt;
}

Duration time_to_stop(const TaskGroup& group) {
    Duration leader{}, others{}, sidecars{};
    for (const Task& task : group.tasks()) {
        Duration& stage = task.leader() ? leader : task.lifecycle().sidecar() ? sidecars : others;
        const Duration own = sum({Duration{task.shutdown_delay()}, Duration{task.kill_timeout()}});
        stage = std::max(stage, own);
    }
    return sum({Duration{group.shutdown_delay()}, leader, others, sidecars});
}

std::optional<Duration> time_to_stop_alone(const TaskGroup& group) {
    const auto limit = stop_on_client_after(group);
    if (!limit) return std::nullopt;
    constexpr Duration least = std::chrono::seconds{5};
    // The delays count because a stop that the servers have ordered may be under way.
    return sum({*limit, std::max(least, time_to_stop(group))});
}

bool replaces_unknown(const TaskGroup& group) {
    if (!group.has_disconnect()) return !group.prevent_reschedule_on_lost();
    return !group.disconnect().has_replace() || group.disconnect().replace();
}

}  // namespace drover::schema
