#include "sim/scenario/reader/timeline_reader.hpp"

#include <algorithm>
#include <array>

#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t steps_max = 10'000;
constexpr std::array<std::string_view, 8> keys_of_every_step{"id",   "do",    "at",       "every",
                                                             "when", "after", "optional", "round"};

const Verb& read_verb(Section& section, VerbTable verbs) {
    const std::string name = section.required_text("do");
    if (const Verb* const verb = find_verb(verbs, name)) return *verb;
    std::vector<std::string> known;
    for (const Verb* verb : verbs) known.emplace_back(verb->form.name);
    section.refuse("do", "unknown \"" + name + "\"" + suggest(name, known));
}

// Reads the key `after`, whose value has the form "t2" or "t2 + 5s".
void read_after(Section& section, Step& step) {
    const auto written = section.text("after");
    if (!written) return;
    const auto plus = written->find('+');
    std::string id = written->substr(0, plus);
    id.erase(id.find_last_not_of(' ') + 1);
    step.after = id;
    if (plus == std::string::npos) return;
    const auto delay = parse_duration(written->substr(plus + 1));
    if (!delay) section.refuse("after", delay.error().message);
    step.after_delay = *delay;
}

void read_trigger(Section& section, Step& step) {
    step.round = static_cast<std::uint32_t>(section.number("round", 1, 100).value_or(1));
    step.at = section.parsed("at", parse_duration);
    step.every = section.parsed("every", parse_duration);
    if (const auto text = section.text("when")) {
        step.when = read_predicate(section.child("when"), *text);
        step.when_position = position_of(section.child("when"));
    }
    read_after(section, step);
    const int triggers = (step.at ? 1 : 0) + (step.when ? 1 : 0) + (step.after ? 1 : 0);
    if (triggers > 1 || (triggers == 0 && !step.every)) {
        throw ReadingError{step.position,
                           section.path() + " needs exactly one of at, when, after (or every)"};
    }
    if (step.every && *step.every < std::chrono::milliseconds{1}) {
        section.refuse("every", "at least 1ms");
    }
}

void read_times(Section& section, const VerbForm& form, Step& step) {
    step.lasting = section.parsed("for", parse_duration);
    step.restart = section.parsed("restart", parse_duration);
    step.gap = section.parsed("gap", parse_duration);
    if (!step.lasting || !form.takes("restart")) return;
    if (step.restart)
        section.refuse("for", "restart already sets the downtime; write one of the two keys");
    step.restart = step.lasting;
}

void check_completeness(const StepInput& in) {
    const Step& step = in.step;
    const VerbForm& form = step.verb->form;
    in.need(form.actors == Actors::nobody || !step.targets.empty() || step.one_way(), "a target");
    for (const KeyForm& key : form.keys) {
        if (key.is_missing != nullptr && key.is_missing(step, key.name))
            in.need(false, "the key \"" + std::string{key.name} + "\"" + key.hint);
    }
    if (step.verb->check != nullptr) step.verb->check(in);
}

std::set<std::string, std::less<>> keys_of(const VerbForm& form) {
    std::set<std::string, std::less<>> keys{keys_of_every_step.begin(), keys_of_every_step.end()};
    if (form.actors != Actors::nobody) keys.insert("target");
    for (const KeyForm& key : form.keys) keys.emplace(key.name);
    return keys;
}

std::string keys_text(const YAML::Node& step) {
    std::string text;
    for (const auto& pair : step) {
        const std::string& key = pair.first.Scalar();
        if (std::ranges::count(keys_of_every_step, key) > 0 || key == "hcl") continue;
        text += ", " + key + ": " +
                (pair.second.IsScalar() ? pair.second.Scalar() : YAML::Dump(pair.second));
    }
    return text;
}

Step read_step(const YAML::Node& node, std::size_t number, const Scenario& known) {
    Section section{node, "timeline[" + std::to_string(number) + "]"};
    Step step;
    step.position = position_of(node);
    step.id = section.text("id").value_or("step" + std::to_string(number));
    step.verb = &read_verb(section, known.verbs);
    const VerbForm& form = step.verb->form;
    section.allow_only(keys_of(form), std::string{form.name});
    step.is_optional = section.boolean("optional").value_or(false);
    read_trigger(section, step);
    const StepInput in{section, step, known};
    step.targets = in.targets(section, "target");
    read_times(section, form, step);
    for (const KeyForm& key : form.keys) {
        if (key.read != nullptr)
            step.values.emplace(key.name, key.read({section, step, known, key.name}));
    }
    section.finish();
    step.text = std::string{form.name} + keys_text(node);
    check_completeness(in);
    return step;
}

void check_ids(const std::vector<Step>& steps) {
    std::map<std::string_view, int> uses;
    std::vector<std::string> known;
    for (const auto& step : steps) {
        ++uses[step.id];
        known.push_back(step.id);
        if (step.gap) known.push_back(step.id + std::string{step_start});
    }
    for (const auto& step : steps) {
        if (uses[step.id] > 1) {
            throw ReadingError{step.position,
                               "timeline: two steps have the id \"" + step.id + "\""};
        }
        if (!step.after || std::ranges::count(known, *step.after) > 0) continue;
        throw ReadingError{step.position, "timeline: no step has the id \"" + *step.after + "\"" +
                                              suggest(*step.after, known)};
    }
}

}  // namespace

Step read_own_step(const std::string& verb_and_keys, const Scenario& known) {
    return read_step(YAML::Load("{at: 0, do: " + verb_and_keys + "}"), 1, known);
}

Predicate read_predicate(const YAML::Node& node, std::string_view text) {
    auto predicate = Predicate::parse(text);
    if (!predicate) throw ReadingError{position_of(node), predicate.error().message};
    return *predicate;
}

std::vector<Step> read_timeline(const YAML::Node& list, const Scenario& known) {
    if (!list.IsSequence())
        throw ReadingError{position_of(list), "timeline must be a list of steps"};
    if (list.size() > steps_max) {
        throw ReadingError{position_of(list), "timeline: no more than 10000 steps"};
    }
    std::vector<Step> steps;
    for (const auto& node : list) steps.push_back(read_step(node, steps.size() + 1, known));
    steps.insert(steps.end(), known.timeline.begin(), known.timeline.end());
    check_ids(steps);
    return steps;
}

}  // namespace drover::sim
