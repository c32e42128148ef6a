// Draws the script that both releases run: jobs, what an operator does to them, and faults.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::sim::downtime {

inline constexpr Duration script_length = std::chrono::minutes{5};
// Each node gets a random TTL of up to twice this, so a long one would be noise in a comparison.
inline constexpr Duration heartbeat_ttl = std::chrono::seconds{2};
inline constexpr Duration min_healthy_time = std::chrono::seconds{2};
inline constexpr std::size_t poststop_attempts = 1;

// A service with one group. Its tasks are named "main", "prestart" and "poststop".
struct Job {
    std::string id;
    std::uint64_t canary{}, max_surge{}, max_parallel{1};
    Duration shutdown_delay{}, kill_timeout{};
    Duration stop_time{};             // what the main task needs after its signal
    Duration prestart{}, poststop{};  // how long each hook runs; zero if there is none
    bool does_poststop_fail{};
    std::uint64_t first_count{1};
    Duration first_run{};
    std::string steps{};  // what the operator does to it, as a YAML list
};

struct Script {
    std::uint64_t seed{};
    std::vector<Job> jobs;
    std::string faults{};  // a YAML list
    int servers{1};        // more only if the leader crashes, because each costs time
};

// The jobs use only what that feature level offers.
[[nodiscard]] Script draw_script(std::uint64_t seed, std::uint32_t level);
// Returns the script as a scenario file in which all machines run the release, which may be HEAD.
[[nodiscard]] std::string scenario_text(const Script& script, const std::string& release);
[[nodiscard]] std::string file_name(const Script& script, const std::string& release);
// Lists the settings that decide how the job stops and starts.
[[nodiscard]] std::string settings_text(const Job& job);

}  // namespace drover::sim::downtime
