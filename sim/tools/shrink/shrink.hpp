// Reduces a failing scenario until no further deletion keeps the failure.
#pragma once

#include <functional>
#include <string>

#include "sim/run/run.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

struct Outcome {
    Class verdict{};
    std::string check, message;

    // Two failures are the same if their checks agree, and their first lines differ only in words
    // with digits: numbers, ids and the names of machines and allocations.
    [[nodiscard]] bool is_like(const Outcome& other) const;
};

struct Shrunk {
    Document scenario;
    std::uint64_t seed{};
    Outcome outcome;
    std::uint64_t runs{};
};

struct ShrinkOptions {
    std::string file;  // job files are relative to it
    std::function<Outcome(const Scenario&, std::uint64_t seed)> run;
    // The shrinker calls this before each run, with the best result so far. False ends the search.
    std::function<bool(const Shrunk&)> goes_on;
    // The same scenario with a swarm's faults as plain steps. It is used if it fails too.
    std::optional<Document> expanded{};
};

// The result may have another seed than `failing`. Its key `seed` says so.
[[nodiscard]] Shrunk shrink(Shrunk failing, const ShrinkOptions& options);

}  // namespace drover::sim
