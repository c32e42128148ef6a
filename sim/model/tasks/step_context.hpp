// The context in which the model judges one step of an agent. All instants are readings of that
// node's monotonic clock.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"

namespace drover::sim::task_model {

inline constexpr Instant never = Instant::max();
// An agent that is not stalled acts this soon after something has become due.
inline constexpr Duration reaction_time = std::chrono::milliseconds{500};

[[nodiscard]] inline Instant later(Instant time, Duration by) { return saturating_add(time, by); }

// An action is allowed from `earliest` on, and is due at `latest`.
struct Window {
    Instant earliest = never, latest = never;
};

// Holds the earliest of the actions that the agent owes.
struct Obligation {
    Instant due = never;
    const char* action = "";
    std::string_view task{};

    void add(Instant when, const char* what, std::string_view name = {}) {
        if (when < due) *this = {when, what, name};
    }
};

enum class Rule : std::uint8_t { stop_cause, stop, restart, start, due, health, data };
inline constexpr std::size_t rule_count = 7;

struct Violation {
    Rule rule{};
    std::string text;
};

// What holds for all allocations of an agent.
struct Agent {
    Instant started_at{};
    Instant stalled_until{};  // the end of its latest pause or slow step
    Instant clock_jumped_at = Instant::min();
    bool is_disk_failing{};
    // The time since a server answered a heartbeat. The upper bound includes suspensions and
    // forward steps of the clock.
    Duration silence_min{}, silence_max{};
    Duration heartbeat_ttl{};
    // The plugin's failures in a row, by the ID of the host volume.
    std::map<std::string, int> volume_failures{};
};

struct StepContext {
    Instant now;
    WallTime wall;
    const Agent& agent;
    std::array<std::uint64_t, rule_count> cases{};
    std::optional<Violation> violation{};

    void count(Rule rule) { ++cases.at(static_cast<std::size_t>(rule)); }
    // Counts a case. The first violation stands, with the joined words as its text.
    void require(Rule rule, bool holds, const auto&... words) {
        count(rule);
        if (holds || violation) return;
        violation = Violation{rule, {}};
        (violation->text.append(words), ...);
    }
};

}  // namespace drover::sim::task_model
