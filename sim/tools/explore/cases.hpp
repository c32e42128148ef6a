// Chooses the cases of an exploration, and writes each as a scenario.
#pragma once

#include "sim/run/scenario_file.hpp"
#include "sim/tools/explore/interventions.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

struct ExploredCase {
    const WaitingState* state{};
    std::vector<TimedStep> steps;  // their times count from the start of the run
};

// Lists every remedy in every state, every other single intervention, and then every ordered pair.
// A case is built only when it is needed, because there can be millions.
class CaseList {
public:
    // With `most` above 0, the earlier sorts of cases have priority, and the rest is an even
    // sample.
    CaseList(const std::vector<WaitingState>& states, const Scenario& scenario, std::uint64_t most);

    [[nodiscard]] std::uint64_t possible() const {
        return remedies_.possible + singles_.possible + pairs_.possible;
    }
    [[nodiscard]] std::uint64_t size() const {
        return remedies_.chosen + singles_.chosen + pairs_.chosen;
    }
    [[nodiscard]] ExploredCase at(std::uint64_t index) const;

private:
    struct Sample {
        std::uint64_t possible{}, chosen{};
        [[nodiscard]] std::uint64_t pick(std::uint64_t index) const;
    };

    const std::vector<WaitingState>& states_;
    std::vector<std::vector<Intervention>> interventions_;  // by state
    Sample remedies_, singles_, pairs_;
};

// Returns the scenario that all cases extend. It leaves time for the interventions, and drops the
// file's own conditions, which an operator's action may rightly break.
[[nodiscard]] Document exploration_base(const ScenarioFile& file, std::uint64_t seed);
[[nodiscard]] std::string step_yaml(const TimedStep& step);
[[nodiscard]] Document with_case(Document base, const ExploredCase& explored);

}  // namespace drover::sim
