// One check: when it is probed, what its results make of its status, and when it asks for a
// restart.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/client/service_instance.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

// The tasks that a check is about.
struct CheckSubject {
    bool runs{};              // at least one of them; else the check is not probed
    bool may_be_restarted{};  // check_restart does not count while only preparations run
    std::uint64_t starts{};   // another number with every start of one of them

    friend bool operator==(const CheckSubject&, const CheckSubject&) = default;
};

class Check {
public:
    // `is_resumed`: its tasks ran before this agent did, and the servers may know its status.
    Check(CheckTargetPtr target, const CheckSubject& subject, bool is_resumed, const Turn& turn);

    void follow(const CheckSubject& subject, const Turn& turn);
    // When advance() has something to do; none while its tasks do not run.
    [[nodiscard]] std::optional<Instant> deadline() const;
    // Asks for a probe with this number, or gives up on one that the host never answered.
    void advance(std::uint64_t number, Turn& turn);
    void on(const ProbeEnded& news, Turn& turn);

    [[nodiscard]] const CheckSummary& summary() const { return summary_; }
    // Whether it keeps its allocation from being healthy.
    [[nodiscard]] bool blocks_health() const;
    // It has failed for as long as check_restart allows.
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
    Instant began_;  // when its tasks last started
    Instant due_;    // of the next probe, or of the one in flight
    std::uint64_t in_flight_{};
    Instant given_up_at_;
    std::int64_t successes_{};  // in a row
    std::int64_t failures_{};
    std::optional<Instant> failing_since_;
    bool awaits_listener_{};  // its task has just started, and has not answered yet
    bool is_spread_{};
    bool wants_restart_{};
};

}  // namespace drover::client
