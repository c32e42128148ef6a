// The check "idle": a converged cluster does no work. Without an external event it writes no log
// entries, and so evaluates, places and moves nothing. Only heartbeats are exchanged.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/raft/types.hpp"
#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class IdleCheck {
public:
    // Starts the observation at the world's current time.
    explicit IdleCheck(const World& world);

    // Describes the log entries written without cause since the observation began, or returns an
    // empty string.
    [[nodiscard]] std::string work_done(World& world) const;
    [[nodiscard]] bool have_tasks_changed(const World& world) const;

private:
    // Names a task that restarts although the scenario gives it no reason to.
    [[nodiscard]] std::string restarted_task(const World& world,
                                             const state::StateView& view) const;

    struct Activity {
        raft::Term term;  // the leader's term
        std::uint64_t tasks_started{};
        std::uint64_t tasks_running{};
    };
    static Activity activity_of(const World& world);

    Activity before_;
    Instant began_;
    std::optional<WallTime> due_;  // when the first delayed evaluation is due
    std::uint64_t applied_{};
};

}  // namespace drover::sim
