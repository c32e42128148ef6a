// Whether a new allocation is fit for service, judged by its tasks and checks: all of them must run
// without a restart and pass for a while, and they must manage it before a deadline.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/lifecycle.hpp"

namespace drover::client {

struct HealthRules {
    Duration min_healthy_time{};
    Duration healthy_deadline{};
    bool by_checks{};  // they must pass all that time, too
};

struct HealthVerdict {
    bool healthy{};
    std::string reason;  // of an unhealthy one
};

class HealthTracker {
public:
    HealthTracker(HealthRules rules, Instant now)
        : rules_{rules}, give_up_at_{after(now, rules.healthy_deadline)} {}

    // `complaint` says why its services are not healthy; it is empty where they are.
    [[nodiscard]] std::optional<HealthVerdict> judge(const std::vector<TaskFacts>& tasks,
                                                     Instant now,
                                                     const std::string& complaint = {});
    // It goes on waiting for the tasks, however long they take.
    void lift_deadline() { give_up_at_ = Instant::max(); }
    // When judge() must be asked again though nothing has happened.
    [[nodiscard]] Instant deadline() const;

private:
    HealthRules rules_;
    Instant give_up_at_;
    std::optional<Instant> steady_since_;
    std::vector<std::uint64_t> steady_attempts_;  // of the tasks since then, in their order
};

}  // namespace drover::client
