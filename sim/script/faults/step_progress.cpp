#include "sim/script/faults/step_progress.hpp"

#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

std::string moment_text(Instant at) {
    const auto time = std::chrono::floor<std::chrono::milliseconds>(at.time_since_epoch());
    return "at " + duration_text(time) + " ";
}

std::string why_never_due(const Step& step, const Facts& facts) {
    if (step.when) {
        return "its condition never held in the phase chaos; in the end, " +
               joined(step.when->values_in(facts), ", ");
    }
    if (step.after && facts.fact("mark", std::string{step_mark} + *step.after) == 0)
        return "it follows the step \"" + *step.after + "\", which was never done";
    return "the phase chaos ended before it was due; make the phase longer";
}

std::string absence_of(const Selector& target) {
    using enum Selector::Kind;
    switch (target.kind) {
        case leader:
            return "there was no leader";
        case follower:
            return "there was no leader, or too few followers were running";
        case majority:
        case minority:
        case random_server:
            return "too few servers were running";
        case server_of_release:
        case follower_of_release:
            return "no such server ran the release " +
                   (target.release.empty() ? "HEAD" : target.release);
        case holder:
            return "no node held the allocation " + target.job + "[" +
                   std::to_string(target.number) + "]";
        default:
            return {};  // the reader has checked that it exists
    }
}

}  // namespace

std::string missing_targets_text(const Step& step) {
    std::set<std::string> reasons;
    for (const auto* const targets : {&step.targets, &step.from, &step.to}) {
        for (const Selector& target : *targets) reasons.insert(absence_of(target));
    }
    reasons.erase("");
    return reasons.empty() ? "its targets matched no machine" : joined(reasons, ", or ");
}

StepProgress::StepProgress(const std::vector<Step>& steps)
    : steps_{&steps}, outcomes_(steps.size()) {}

StepProgress::RoundId StepProgress::begin(std::size_t step, Instant now, std::size_t targets,
                                          bool lacks_target) {
    outcomes_[step].has_begun = true;
    open_.emplace(next_round_, Round{step, now, targets, lacks_target});
    return next_round_++;
}

void StepProgress::finish_target(RoundId id, bool affected, const std::string& reason) {
    Round& round = open_.at(id);
    round.has_effect = round.has_effect || affected;
    if (++round.finished < round.targets) return;
    Outcome& outcome = outcomes_[round.step];
    if (round.lacks_target) {
        outcome.problem = moment_text(round.began_at) + "one of its targets did not exist: " +
                          missing_targets_text((*steps_)[round.step]);
    } else if (!round.has_effect) {
        outcome.problem = moment_text(round.began_at) + "it had no effect, because " + reason;
    } else {
        outcome.is_finished = true;
    }
    open_.erase(id);
}

void StepProgress::skip(std::size_t step, Instant now, const std::string& reason) {
    outcomes_[step].problem = moment_text(now) + reason;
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

std::string StepProgress::describe_unfinished(const Facts& facts) const {
    constexpr std::size_t described_max = 20;
    std::vector<std::string> lines, never;
    std::size_t count = 0;
    for (std::size_t number = 0; number < outcomes_.size(); ++number) {
        const Step& step = (*steps_)[number];
        if (outcomes_[number].is_finished || step.is_optional || ++count > described_max) continue;
        if (!outcomes_[number].has_begun) never.push_back(step.id);
        const std::string problem = problem_of(number);
        lines.push_back("step \"" + step.id + "\" is not done: " +
                        (problem.empty() ? why_never_due(step, facts) : problem) + " (line " +
                        std::to_string(step.position.line) + ", " +
                        std::string{step.verb->form.name} + ")");
    }
    if (!never.empty())
        lines.insert(lines.begin(), "asked for, but never happened: " + joined(never, ", "));
    if (count > described_max)
        lines.push_back("and " + std::to_string(count - described_max) + " more steps");
    return joined(lines, "\n  ");
}

}  // namespace drover::sim
