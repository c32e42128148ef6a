// Counts the time that a job is short, and finds the guarantee that explains each moment of it.
// tests/e2e/nomad/downtime/verdict.py applies the same rules to real processes.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/tools/downtime/recording.hpp"
#include "sim/tools/downtime/script.hpp"

namespace drover::sim::downtime {

// An instance serves while its main process runs and its machine has no order to stop it.
enum class Measure : std::uint8_t {
    instances,  // fewer serve than the operator asked for
    version,    // none that serves has the version that the operator asked for
};
inline constexpr std::array measures{Measure::instances, Measure::version};

enum class Reason : std::uint8_t {
    none,
    unavoidable,  // a prestart task runs, or the node of a lost instance is not down yet
    // These are rows of docs/guarantees.md.
    name_held,
    node_not_down,
    budget,
};
inline constexpr std::array guarantees{Reason::name_held, Reason::node_not_down, Reason::budget};

struct Interval {
    Duration from{}, to{};
};

struct Shortage {
    std::array<Duration, 2 + guarantees.size()> by_reason{};
    std::vector<Interval> unexplained;

    [[nodiscard]] Duration because(Reason reason) const {
        return by_reason.at(static_cast<std::size_t>(reason));
    }
    [[nodiscard]] Duration total() const;
};

// Measures from the start of the run until `end`, in steps of 100 ms.
[[nodiscard]] Shortage shortage_of(const Job& job, const JobRecord& record, Measure measure,
                                   Duration end);

}  // namespace drover::sim::downtime
