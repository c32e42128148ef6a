// Runs a scenario, and records what the operator asked for and which processes the machines ran.
// It reads nothing from the state of a server or of an agent.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::sim {
struct Scenario;
}

namespace drover::sim::downtime {

// All times count from the start of the run.
inline constexpr Duration not_yet = Duration::max();

struct Process {
    std::string task;
    Duration start{}, end{not_yet};
};

// An allocation that has run at least one process.
struct Instance {
    std::uint64_t index{};     // from its name
    std::uint64_t revision{};  // from the environment of its processes
    std::vector<Process> processes{};
    Duration stop_order{not_yet};  // when it reached the machine
    Duration crash{not_yet};       // when the machine first crashed under a process
    std::string machine{};
    std::vector<Duration> agent_starts{};  // on that machine, in the order of time
};

// A stop asks for a count of 0.
struct Order {
    Duration at{};
    std::uint64_t count{}, revision{};
};

struct JobRecord {
    std::vector<Order> orders;  // in the order of time
    std::vector<Instance> instances;
};

struct Recording {
    std::map<std::string, JobRecord> jobs;
    Duration end{};       // earlier than the end of the script if a budget was used up
    std::string failure;  // the first failed check
    Duration failed_at{};
};

// Runs the scenario's chaos phase, also beyond a failed check.
[[nodiscard]] Recording record(const Scenario& scenario, std::uint64_t seed);

}  // namespace drover::sim::downtime
