#include "sim/script/faults/step_progress.hpp"

#include "sim/scenario/verb.hpp"

namespace drover::sim {

StepProgress::StepProgress(const std::vector<Step>& steps)
    : steps_{&steps}, outcomes_(steps.size()) {}

StepProgress::RoundId StepProgress::begin(std::size_t step, std::size_t targets,
                                          bool lacks_target) {
    open_.emplace(next_round_, Round{step, targets, lacks_target});
    return next_round_++;
}

void StepProgress::finish_target(RoundId id, bool affected) {
    Round& round = open_.at(id);
    round.has_effect = round.has_effect || affected;
    if (++round.finished < round.targets) return;
    Outcome& outcome = outcomes_[round.step];
    if (round.lacks_target) {
        outcome.problem = "one of its targets did not exist at that moment; choose another moment";
    } else if (!round.has_effect) {
        outcome.problem =
            (*steps_)[round.step].verb->impact == Impact::disk_damage
                ? "the other servers had no healthy majority; choose another moment, or write "
                  "swarm: {faults: unlimited}"
                : "it had no effect, because no target was running; choose another moment";
    } else {
        outcome.is_finished = true;
    }
    open_.erase(id);
}

std::string StepProgress::problem_of(std::size_t step) const {
    for (const auto& [id, round] : open_) {
        if (round.step != step) continue;
        const std::string reached = "it reached " + std::to_string(round.finished) + " of " +
                                    std::to_string(round.targets) + " targets";
        if ((*steps_)[step].verb->impact == Impact::append_crash)
            return reached + "; a server must write entries to crash, so add load";
        return reached + " before the phase chaos ended; make the phase longer" +
               ((*steps_)[step].gap ? " or the gap shorter" : "");
    }
    return outcomes_[step].problem;
}

std::string StepProgress::describe_unfinished() const {
    std::string never, text;
    for (std::size_t step = 0; step < outcomes_.size(); ++step) {
        if (outcomes_[step].is_finished || (*steps_)[step].is_optional) continue;
        const std::string& id = (*steps_)[step].id;
        const std::string problem = problem_of(step);
        if (problem.empty()) {
            never += (never.empty() ? "" : ", ") + id;
            continue;
        }
        if (!text.empty()) text += "\n  ";
        text += "step \"" + id + "\" is not done: " + problem;
    }
    if (never.empty()) return text;
    return text + (text.empty() ? "" : "\n  ") + "asked for, but never happened: " + never;
}

}  // namespace drover::sim
