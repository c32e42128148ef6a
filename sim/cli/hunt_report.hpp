// The result of `sim hunt`, as text and as JSON.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/tools/hunt/corpus.hpp"
#include "sim/tools/shrink/shrink.hpp"

namespace drover::sim {

struct HuntFailure {
    Outcome outcome;
    std::string source;  // the file that the scenario stems from
    std::string file;    // that holds the scenario
    std::string size;    // as size_text() gives it
    std::uint64_t run{};
    Duration cpu{};  // that the hunt had used by then
    std::uint64_t times{1};
};

struct HuntReport {
    std::uint64_t seed{};
    std::uint64_t runs{};  // that came to a verdict
    std::uint64_t mutations{}, replays{};
    std::uint64_t cut_off{}, invalid{};
    std::size_t resumed{}, new_features{};
    Duration wall{}, cpu{};
    std::vector<HuntFailure> failures;
    Tally checks;  // holds only the omissions
    // Each is a sentence about something else that the verdict does not cover.
    std::vector<std::string> gaps;

    [[nodiscard]] Class verdict() const;
};

void print_hunt_progress(const HuntReport& report, const Corpus& corpus);
void print_hunt_failure(const HuntFailure& failure);
void print_hunt_text(const HuntReport& report, const Corpus& corpus, bool verbose);
void print_hunt_json(const HuntReport& report, const Corpus& corpus);

}  // namespace drover::sim
