// Tracks the progress of each timeline step, so that a run with an unfinished step fails. A round
// is one execution of a step on all of its targets; a step with `every` has several rounds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// Says why the step's targets can match nothing.
[[nodiscard]] std::string missing_targets_text(const Step& step);

class StepProgress {
public:
    using RoundId = std::uint64_t;

    explicit StepProgress(const std::vector<Step>& steps);
    void take_new_steps() { outcomes_.resize(steps_->size()); }

    // If `lacks_target` is true, the round acts on the targets that exist but cannot finish its
    // step.
    RoundId begin(std::size_t step, Instant now, std::size_t targets, bool lacks_target);
    // Records that the round has acted on one target. `affected` is false if the action had no
    // effect, such as pausing a server that is down, and `reason` then says why.
    void finish_target(RoundId id, bool affected, const std::string& reason = {});
    // Records that the step was due, but has found nothing to act on.
    void skip(std::size_t step, Instant now, const std::string& reason);

    // Describes the unfinished steps, or returns an empty string. A step is finished once a
    // complete round has affected a target.
    [[nodiscard]] std::string describe_unfinished(const Facts& facts) const;

private:
    struct Round {
        std::size_t step{};
        Instant began_at;
        std::size_t targets{};
        bool lacks_target{};
        std::size_t finished{};
        bool has_effect{};
    };
    struct Outcome {
        bool is_finished{};
        bool has_begun{};
        std::string problem;  // why the latest round did not finish the step
    };
    [[nodiscard]] std::string problem_of(std::size_t step) const;

    const std::vector<Step>* steps_;
    std::vector<Outcome> outcomes_;
    std::map<RoundId, Round> open_;
    RoundId next_round_{1};
};

}  // namespace drover::sim
