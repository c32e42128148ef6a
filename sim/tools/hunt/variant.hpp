// A scenario that the hunt edits. It keeps its phases long enough for its steps, and drops the
// conditions of its file, which other faults may rightly break.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/tools/hunt/features.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

struct TimedDocument {
    RoundTime time;
    Document step;  // its keys `round` and `at` are replaced by `time`
};

// Returns the steps that end by themselves and that nothing refers to, in the order of their times.
// Such a step has the keys `at` and `optional`, and no `id`.
[[nodiscard]] std::vector<TimedDocument> movable_steps(const Document& scenario);

struct Variant {
    static constexpr std::size_t steps_max = 60, rounds_max = 4;

    // `scenario` is what the reader makes of `text`. Each rest gets at least the time `converge`.
    Variant(Document text, const Scenario& scenario, Duration converge);

    [[nodiscard]] std::uint32_t rounds() const { return static_cast<std::uint32_t>(chaos.size()); }
    // Rounds with a step that is not movable stay.
    void drop_rounds_after(std::uint32_t round);
    [[nodiscard]] Document finish() const;

    Document document;  // without the movable steps
    std::vector<TimedDocument> steps;
    std::vector<Duration> chaos;  // the length of each round
    std::uint64_t seed{};

private:
    Phases phases_;
    std::uint32_t last_fixed_round_{1};
};

}  // namespace drover::sim
