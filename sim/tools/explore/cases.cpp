#include "sim/tools/explore/cases.hpp"

#include <algorithm>

#include "engine/base/prng.hpp"
#include "sim/script/faults/step_text.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

// The second intervention of a pair races with the first one, or meets its first effects.
constexpr std::array<Duration, 2> pair_gaps{1ms, 3s};
// A new leader gives nodes 5 minutes, and a progress deadline takes 10 by default.
constexpr Duration explored_converge_min = 30min;

// A copy schedules a step later than a run from the start does. So each step gets a nanosecond that
// no other event has, and both perform it in the same order.
void append_intervention(ExploredCase& explored, const Intervention& intervention, Duration delay) {
    for (const TimedStep& step : intervention) {
        const Duration unique{std::ssize(explored.steps) + 1};
        explored.steps.push_back({explored.state->at + delay + step.at + unique, step.text});
    }
}

Document phases_document(const Phases& phases) {
    std::string text = "[{name: chaos" + time_key("for", phases.chaos + intervention_horizon) + "}";
    const auto converge = [](Duration own) {
        return time_key("converge", std::max(own, explored_converge_min));
    };
    for (const Phases::Round& round : phases.later_rounds)
        text += ", {name: rest" + converge(round.converge) + "}, {name: chaos" +
                time_key("for", round.chaos) + "}";
    return Document::parse(text + ", {name: liveness" + converge(phases.converge) +
                           (phases.core_is_quorum ? ", core: random-quorum}]" : "}]"));
}

}  // namespace

CaseList::CaseList(const std::vector<WaitingState>& states, const Scenario& scenario,
                   std::uint64_t most)
    : states_{states} {
    for (const WaitingState& state : states) {
        const std::size_t count =
            interventions_.emplace_back(interventions_for(state, scenario)).size();
        remedies_.possible += state.remedies.size();
        singles_.possible += count - state.remedies.size();
        pairs_.possible += count * count * pair_gaps.size();
    }
    if (most == 0) most = possible();
    remedies_.chosen = std::min(remedies_.possible, most);
    most -= remedies_.chosen;
    singles_.chosen = std::min(singles_.possible, most);
    pairs_.chosen = std::min(pairs_.possible, most - singles_.chosen);
}

// A fixed stride could hit the same intervention every time.
std::uint64_t CaseList::Sample::pick(std::uint64_t index) const {
    const std::uint64_t first = index * possible / chosen;
    return first + Prng{index}.below((index + 1) * possible / chosen - first);
}

ExploredCase CaseList::at(std::uint64_t index) const {
    const std::uint64_t first_pair = remedies_.chosen + singles_.chosen;
    const bool is_remedy = index < remedies_.chosen, is_pair = index >= first_pair;
    std::uint64_t number = is_remedy ? remedies_.pick(index)
                           : is_pair ? pairs_.pick(index - first_pair)
                                     : singles_.pick(index - remedies_.chosen);
    for (std::size_t state = 0;; ++state) {
        const std::vector<Intervention>& all = interventions_.at(state);
        const std::size_t first_remedy = all.size() - states_[state].remedies.size();
        const std::uint64_t count = is_remedy ? all.size() - first_remedy
                                    : is_pair ? all.size() * all.size() * pair_gaps.size()
                                              : first_remedy;
        if (number >= count) {
            number -= count;
            continue;
        }
        if (is_remedy) number += first_remedy;
        ExploredCase explored{&states_[state], {}};
        append_intervention(explored, all[number % all.size()], 0s);
        number /= all.size();
        if (is_pair)
            append_intervention(explored, all[number % all.size()],
                                pair_gaps.at(number / all.size()));
        return explored;
    }
}

Document exploration_base(const ScenarioFile& file, std::uint64_t seed) {
    using Kind = Document::Kind;
    const Scenario& scenario = file.scenario;
    Document base = Document::parse(file.text);
    base.erase("seeds");
    base.erase("expect");
    base.at("seed").value = std::to_string(seed);
    if (Document* const check = base.find("check")) {
        for (const char* const key : {"always", "sometimes", "eventually", "imported_tasks"})
            check->erase(key);
        if (check->children.empty()) base.erase("check");
    }
    // An intervention may take away the target of a later step, or the capacity for a job.
    for (Document& step : base.at("timeline", Kind::list).children)
        step.at("optional").value = "true";
    for (Document& load : base.at("load", Kind::list).children) {
        Document* const job = load.find("job");
        if (job != nullptr && (job->find("hcl") != nullptr || job->find("file") != nullptr))
            job->at("may_wait").value = "true";
    }
    base.erase("phases");
    base.at("phases", Kind::list).children = phases_document(scenario.phases).children;
    const Duration added = explored_converge_min * (std::ssize(scenario.phases.later_rounds) + 2);
    base.at("budget", Kind::map).at("sim").value = exact_seconds(scenario.budget.sim + added);
    return base;
}

std::string step_yaml(const TimedStep& step) {
    return "{at: " + exact_seconds(step.at) + ", do: " + step.text + ", optional: true}";
}

Document with_case(Document base, const ExploredCase& explored) {
    for (const TimedStep& step : explored.steps)
        base.at("timeline").children.push_back(Document::parse(step_yaml(step)));
    return base;
}

}  // namespace drover::sim
