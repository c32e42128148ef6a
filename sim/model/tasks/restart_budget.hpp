// The `restart` block of one task. Each agent process counts anew.
#pragma once

#include <algorithm>

#include "engine/schema/task.pb.h"
#include "sim/model/tasks/step_context.hpp"

namespace drover::sim::task_model {

class RestartBudget {
public:
    explicit RestartBudget(Instant now = {}) : interval_began_{now} {}

    // Counts an end of the task. Returns when it starts again, or nullopt if it may not.
    std::optional<Window> spend(const schema::RestartPolicy& policy, Instant now) {
        const Duration interval{policy.interval()};
        if (now - interval_began_ > interval) *this = RestartBudget{now};
        if (++ends_ <= policy.attempts()) {
            const auto delay =
                std::max<Duration>(Duration{policy.delay()}, std::chrono::seconds{1});
            return Window{later(now, delay), later(later(now, delay), delay / 4)};
        }
        if (policy.attempts() <= 0 || policy.mode() != "delay") return std::nullopt;
        return Window{later(interval_began_, interval), later(interval_began_, interval)};
    }

    [[nodiscard]] bool is_used_up(const schema::RestartPolicy& policy) const {
        return ends_ > policy.attempts();
    }

private:
    Instant interval_began_;
    std::int64_t ends_{};
};

}  // namespace drover::sim::task_model
