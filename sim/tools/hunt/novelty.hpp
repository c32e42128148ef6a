// Estimates from its text alone how much a scenario is worth running: how rare its words and pairs
// of words are among the runs so far, for the cost that earlier runs with those words had.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

// Each number is a slot of Novelty's tables.
struct ScenarioWords {
    // A word is a setting, a line of a job file, or a step, each without its exact numbers.
    std::vector<std::uint32_t> words;
    // A pair is a verb with the next verb, or with a line of the job that it names.
    std::vector<std::uint32_t> pairs;
    // These words say how busy the cluster is: its servers, its clients and its lists' lengths.
    std::vector<std::uint32_t> cost_words;
    Duration chaos{};  // of all rounds
};
[[nodiscard]] ScenarioWords words_of(const Document& scenario);

class Novelty {
public:
    Novelty();

    [[nodiscard]] double worth(const ScenarioWords& scenario) const;
    void count_run(const ScenarioWords& scenario);
    void learn_cost(const ScenarioWords& scenario, Duration cost);

private:
    struct Sample {
        std::vector<std::uint32_t> words;
        double log_cost{};  // for one simulated second
    };
    [[nodiscard]] double log_cost(const std::vector<std::uint32_t>& words) const;

    std::vector<std::uint32_t> runs_;  // by slot
    // The logarithm of a cost is taken to be the mean, plus the sum of its words' shares.
    std::vector<float> shares_;
    double mean_{};
    std::deque<Sample> samples_;
};

}  // namespace drover::sim
