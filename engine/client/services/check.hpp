// The state machine of one health check: it schedules probes, derives the status from their
// results, and decides when to restart the task.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/client/service_instance.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

// The state of the tasks that a check covers.
struct CheckSubject {
    bool runs{};              // at least one task runs; otherwise the check is not probed
    bool may_be_restarted{};  // false while only lifecycle tasks run; check_restart is then off
    std::uint64_t starts{};   // changes whenever one of the tasks starts

    friend bool operator==(const CheckSubject&, const CheckSubject&) = default;
};

class Check {
public:
    // `is_resumed` is true if the tasks ran before this agent started. The servers may then still
    // know the check's status.
    Check(CheckTargetPtr target, const CheckSubject& subject, bool is_resumed, const Turn& turn);

    void reconcile(const CheckSubject& subject, const Turn& turn);
    // Returns when advance() is next due, or nullopt while the check's tasks are not running.
    [[nodiscard]] std::optional<Instant> deadline() const;
    // Requests a probe with this number, or times out a probe that the host never answered.
    void advance(std::uint64_t number, Turn& turn);
    void on(const ProbeEnded& event, Turn& turn);

    [[nodiscard]] const CheckSummary& summary() const { return summary_; }
    // Whether this check keeps its allocation from being healthy.
    [[nodiscard]] bool blocks_health() const;
    // Whether the check has failed long enough to trigger check_restart.
    [[nodiscard]] bool wants_restart() const { return wants_restart_; }

private:
    [[nodiscard]] const schema::ServiceCheck& rules() const { return summary_.target->check; }
    [[nodiscard]] bool is_run_by_consul() const;
    [[nodiscard]] Duration interval() const;
    void begin(const Turn& turn);
    void take(const ProbeResult& result, Turn& turn);
    void count(ProbeResult::Outcome outcome);
    void watch_for_restart();

    CheckSummary summary_;
    CheckSubject subject_;
    Instant began_;  // when the check's tasks last started
    Instant due_;    // due time of the next probe, or of the probe in flight
    std::uint64_t in_flight_{};
    Instant timeout_at_;
    std::int64_t successes_{};  // consecutive successes
    std::int64_t failures_{};
    std::optional<Instant> failing_since_;
    std::int64_t failures_since_{};
    bool awaits_listener_{};  // the task has just started and has not answered a probe yet
    bool is_spread_{};
    bool wants_restart_{};
};

}  // namespace drover::client
