#include "engine/server/members/clock_skew.hpp"

#include <algorithm>
#include <string>

#include "engine/base/duration.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"

namespace drover::server {
namespace {

constexpr Duration skew_tolerated = std::chrono::seconds{2};
// A single observation proves nothing, because a process can be paused after reading its clock.
constexpr Duration skew_confirmed_after = std::chrono::seconds{1};
constexpr Duration skew_over_after = std::chrono::seconds{10};

}  // namespace

void ClockSkew::observe(Step& step, const KnownServers& known, raft::RaftId from,
                        std::int64_t sent_at_ns) {
    if (sent_at_ns == 0) return;
    const Duration by{saturating_sub(sent_at_ns, step.wall.value())};
    if (by <= skew_tolerated) {
        const auto found = ahead_.find(from);
        if (found == ahead_.end() || step.now - found->second.last_seen < skew_over_after) return;
        if (found->second.reported) {
            SOMETIMES("server.clock_skew_persists");
            step.report(Severity::info, "the clock of server " + known.title(from) +
                                            " is no longer ahead of this server's");
        }
        ahead_.erase(found);
        return;
    }
    if (known.find(from) == nullptr) return;
    Ahead& ahead = ahead_.try_emplace(from, Ahead{step.now, step.now}).first->second;
    ahead.last_seen = step.now;
    ahead.by = by;
    if (ahead.reported || step.now - ahead.first_seen < skew_confirmed_after) return;
    ahead.reported = true;
    step.report(Severity::warning,
                "clock skew: the clock of server " + known.title(from) + " is " +
                    duration_text(std::chrono::floor<std::chrono::seconds>(by)) +
                    " ahead of this server's; periodic jobs, deadlines and tokens depend on the "
                    "time, so synchronize the clocks of all servers");
}

Duration ClockSkew::largest(Instant now) const {
    Duration largest{};
    for (const auto& [id, ahead] : ahead_) {
        if (ahead.reported && now - ahead.last_seen < skew_over_after)
            largest = std::max(largest, ahead.by);
    }
    return largest;
}

}  // namespace drover::server
