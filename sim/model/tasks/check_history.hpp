// What follows from the probes of one health check: its status, its next probe and check_restart.
#pragma once

#include "engine/schema/service.pb.h"
#include "sim/model/tasks/step_context.hpp"

namespace drover::sim::task_model {

// The statuses go from best to worst. A restarted agent has `unknown` until its first result.
enum class Status : std::uint8_t { passing, warning, unknown, pending, failing };
enum class Probe : std::uint8_t { passed, warned, failed, refused, unanswered };

class CheckHistory {
public:
    // The block must outlive the history.
    explicit CheckHistory(const schema::ServiceCheck& block) : block_{&block} {}

    // The first of the checked tasks has started.
    void start(Instant now);
    // A restarted agent has found the tasks again.
    void resume(Instant now);
    // One of several checked tasks has started or ended. The status stays, and the grace begins.
    void begin_grace(Instant now);
    void stop() { *this = CheckHistory{*block_}; }

    void probe_sent(std::uint64_t number, bool asks_consul, StepContext& context);
    void probe_ended(std::uint64_t number, Probe result, const StepContext& context);
    void allow_early_probe() { --run_.early_probes; }
    void time_out(const StepContext& context);

    [[nodiscard]] const schema::ServiceCheck& block() const { return *block_; }
    [[nodiscard]] Status status() const { return status_; }
    // A connection was refused just as refusals began to count, so the agent may count one less.
    [[nodiscard]] bool is_borderline() const { return is_borderline_; }
    [[nodiscard]] bool counts_as_healthy() const;
    [[nodiscard]] bool allows_restart() const;
    [[nodiscard]] bool demands_restart() const;
    [[nodiscard]] Instant probe_due() const { return run_.probe_due; }

private:
    [[nodiscard]] Duration interval() const { return Duration{block_->interval()}; }
    void update_status(Probe result);
    void count_for_restart(const StepContext& context);

    const schema::ServiceCheck* block_;
    Status status_ = Status::pending;
    std::int64_t successes_{}, failures_{};  // in a row
    bool asks_consul_{}, is_borderline_{};

    // This part begins again with the grace.
    struct Run {
        Instant began_at{}, probe_due = never, sent_at{};
        std::uint64_t open_probe{};
        bool forgives_refusals{}, has_result{};
        int early_probes{};
        // The failures in a row whose probes may have been, or surely were, due after the grace.
        std::int64_t possible_failures{}, sure_failures{};
        Instant surely_failing_since{};
    } run_;
};

}  // namespace drover::sim::task_model
