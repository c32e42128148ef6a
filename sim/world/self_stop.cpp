#include "sim/world/self_stop.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {

std::optional<SelfStop> SelfStop::of(const schema::TaskGroup& group) {
    SelfStop stop{Duration{std::max(group.disconnect().stop_on_client_after(),
                                    group.stop_after_client_disconnect())},
                  Duration{group.shutdown_delay()}};
    if (stop.limit <= Duration{}) return std::nullopt;
    for (const schema::Task& task : group.tasks())
        stop.takes += Duration{task.shutdown_delay()} + Duration{task.kill_timeout()};
    return stop;
}

bool SelfStop::is_prevented(const World& world, const NodeProcess& node) const {
    if (!node.agent_runs()) return true;
    constexpr Duration reaction = std::chrono::seconds{6};
    constexpr Duration heartbeat_interval_max = std::chrono::seconds{45};
    const Instant back_at =
        std::max({node.agent_started_at(), node.resumes_at(), node.driver.runtime_back_at()});
    // Only the wall clock tells an agent how long it was away.
    const MachineClock& clock = world.hardware[world.endpoint_of_node(node.number())].clock;
    const Duration hidden = std::min(clock.stepped_back(), std::max(limit, heartbeat_interval_max));
    return world.now() <= back_at + reaction + hidden + takes;
}

}  // namespace drover::sim
