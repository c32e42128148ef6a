// How long the tasks of a group take to start, to stop and to finish: as their configuration states
// it, or else as the events of their allocations show it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::sim {

// The simulated cluster gets at most this time to come to rest before a change.
inline constexpr Duration warm_up_max = std::chrono::seconds{30};

// A node's clock may be wrong, so the result is bounded.
[[nodiscard]] Duration time_between(std::int64_t from, std::int64_t to);

class TaskTimes {
public:
    void add(const state::AllocationRow& row, WallTime now);

    // Sets the variables from which the simulated driver takes its times.
    void apply(const schema::Task& original, bool is_batch, schema::Task& copy) const;
    [[nodiscard]] bool has_started() const;
    // Returns for how long a hook has been unfinished, if that is longer than it is known to take.
    [[nodiscard]] std::optional<Duration> overrun_of(const schema::Task& task) const;

private:
    // A start, a restart and a stop have their longest observed time.
    struct Observed {
        std::optional<Duration> start, restart, stop;
        bool downloads{};  // at its first start only
        std::vector<Duration> runs;
        std::optional<Duration> unfinished;  // the age of the oldest hook that has not ended
    };
    static void add_events(const schema::TaskState& task, std::int64_t free_at, Observed& times);
    void add_ready_time(const state::AllocationRow& row, std::int64_t started_at);

    std::map<std::string, Observed> tasks_;
    // From the start until the checks pass, by verdicts on health and by the checks' last change.
    std::optional<Duration> ready_, passing_;
};

// Whether the task runs to its end before or after the main tasks.
[[nodiscard]] bool is_hook(const schema::Task& task);

// These read a simulated copy.
[[nodiscard]] bool has_known_length(const schema::Task& copy);
// Whether it is a prestart or poststop task that has overrun its known length in the real cluster.
[[nodiscard]] bool hangs_today(const schema::Task& copy);
[[nodiscard]] bool has_known_stop(const schema::Task& copy);
// Whether the group has checks, and nothing shows how long they take to pass.
[[nodiscard]] bool lacks_ready_time(const schema::TaskGroup& copy);
// Returns for how long a restart keeps the task from serving.
[[nodiscard]] Duration restart_time_of(const schema::TaskGroup& group, const schema::Task& copy);

}  // namespace drover::sim
