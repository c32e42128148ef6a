// Tracks how far each step of the timeline has come, so that a run with an unfinished step fails.
// A round is one execution of a step on all of its targets; a step with `every` has several.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class StepProgress {
public:
    using RoundId = std::uint64_t;

    explicit StepProgress(const std::vector<Step>& steps);

    // A round that `lacks_target` acts on the targets that exist, and cannot finish its step.
    RoundId begin(std::size_t step, std::size_t targets, bool lacks_target);
    // Records that a target has had its turn. It is `affected` unless the verb could do nothing
    // there, such as a pause of a server that is down.
    void finish_target(RoundId id, bool affected);

    // Empty if every step has finished one round that affected a target. Else it names the others.
    [[nodiscard]] std::string describe_unfinished() const;

private:
    struct Round {
        std::size_t step{};
        std::size_t targets{};
        bool lacks_target{};
        std::size_t finished{};
        bool has_effect{};
    };
    struct Outcome {
        bool is_finished{};
        std::string problem;  // of the latest round that ended in vain
    };
    [[nodiscard]] std::string problem_of(std::size_t step) const;

    const std::vector<Step>* steps_;
    std::vector<Outcome> outcomes_;
    std::map<RoundId, Round> open_;
    RoundId next_round_{1};
};

}  // namespace drover::sim
