// One run: a scenario and a seed, from the first start of a process to the verdict. Chaos first,
// then everything is healed and must converge; what was asked for and never happened fails too.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/world/kernel/coverage.hpp"
#include "sim/world/kernel/marks.hpp"

namespace drover::sim {

class Parts;
class World;

struct RunReport {
    std::uint64_t seed{};
    Class verdict{};     // what the run came to
    bool as_expected{};  // that is what the scenario expects
    std::string check;   // which check failed
    std::string message;
    std::string refusals;  // of steps by the servers; each line begins with a newline
    std::string drawn;  // the swarm's options, as YAML
    Duration failed_at{};
    std::uint64_t hash{};
    std::uint64_t events{};
    Duration simulated{};
    Duration wall{};
    Marks marks;
    Coverage coverage;
    std::vector<bool> sometimes;  // which of the scenario's "sometimes" were seen
};

// Told every few thousand events of a run how far it has come.
using RunProgress = std::function<void(Duration simulated, std::uint64_t events)>;

// `trace` may be null. A pure function of scenario, seed and engine, but for `wall` and the verdict
// "budget" where the wall clock ran out. More threads are of use where steps take time.
[[nodiscard]] RunReport run(const Scenario& scenario, std::uint64_t seed, std::ostream* trace,
                            const RunProgress& progress = {}, unsigned threads = 1);

struct RunOptions {
    std::ostream* trace{};
    RunProgress progress{};
    unsigned threads{1};
    // Appends further observers to the world's parts.
    std::function<void(Parts&)> add_parts{};
    // Otherwise `add_parts` applies only to the first region.
    bool observes_all_regions{};
    // The run ends at this simulated time, without its final checks.
    std::optional<Duration> until{};
    // `at_start` runs before the first event, and `at_end` after the last one.
    std::function<void(World&)> at_start{}, at_end{};
    // A failed check is reported, but only a budget ends the run early.
    bool outlasts_failures{};
};

[[nodiscard]] RunReport run(const Scenario& scenario, std::uint64_t seed,
                            const RunOptions& options);

// A run that stands still within its first chaos phase, so that several futures can branch from it.
// The scenario must have neither regions nor engines of other releases, which cannot be copied.
class PausedRun {
public:
    PausedRun(const Scenario& scenario, std::uint64_t seed);
    ~PausedRun();

    // Runs all events up to that time.
    void advance_to(Duration time);
    // Runs a copy of the world to its verdict. The copy also performs the steps that were appended
    // to the scenario's timeline since the start, which must have a later `at`.
    [[nodiscard]] RunReport finish_copy() const;

private:
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace drover::sim
