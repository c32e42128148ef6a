// Makes new scenarios from those of the corpus: it adds, moves and repeats steps, and takes steps,
// jobs and timings from a second scenario.
#pragma once

#include "engine/base/prng.hpp"
#include "sim/tools/hunt/traits.hpp"
#include "sim/tools/hunt/variant.hpp"

namespace drover::sim {

// A scenario with all that a mutation reads of it.
struct Parent {
    Document document;
    Scenario scenario;
    ScenarioTraits traits;
};

struct MutationInputs {
    const Parent& parent;
    const Parent* donor{};  // of the same file; may be null
    // The parent's run shows a rare state then. Round 0 means that no such time is known.
    RoundTime rare{};
    Duration converge{};  // the least time for a rest
};

// Returns a seed that is short enough to type.
[[nodiscard]] inline std::uint64_t any_seed(Prng& prng) { return prng.between(1, 1'000'000'000); }

// A fixed scenario gets only a new seed. One that takes no drawn steps gets a family of
// random faults.
[[nodiscard]] Document mutate(const MutationInputs& inputs, Prng& prng);

}  // namespace drover::sim
