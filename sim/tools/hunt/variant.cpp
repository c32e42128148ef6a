#include "sim/tools/hunt/variant.hpp"

#include <algorithm>

#include "sim/scenario/scalars.hpp"

namespace drover::sim {
namespace {

// A downgrade must stay before the step that finalizes the upgrade.
bool is_movable(const Document& step) {
    const std::string_view verb = step.text("do");
    return step.text("optional") == "true" && !step.text("at").empty() && step.text("id").empty() &&
           verb != "upgrade" && verb != "downgrade" && verb != "finalize";
}

Duration time_under(const Document& step, std::string_view key) {
    return sim::parse_duration(step.text(key)).value_or(Duration{});
}

std::uint32_t round_of(const Document& step) {
    return static_cast<std::uint32_t>(parse_count(step.text("round")).value_or(1));
}

std::string milliseconds_text(Duration time) {
    return std::to_string(std::chrono::ceil<std::chrono::milliseconds>(time).count()) + "ms";
}

std::string seconds_text(Duration time) {
    return std::to_string(std::chrono::ceil<std::chrono::seconds>(time).count()) + "s";
}

void sort_by_time(std::vector<TimedDocument>& steps) {
    std::ranges::stable_sort(
        steps, {}, [](const TimedDocument& one) { return std::pair{one.time.round, one.time.at}; });
}

void let_jobs_wait(Document& node) {
    if (node.key == "job" && (node.find("file") != nullptr || node.find("hcl") != nullptr))
        node.at("may_wait").value = "true";
    std::ranges::for_each(node.children, let_jobs_wait);
}

// A further fault may bring back the wait that a step has ended.
void add_wait_operator(Document& load, const Document& timeline) {
    const auto ends_wait = [](const Document& step) { return step.text("do") == "end-wait"; };
    const auto is_operator = [](const Document& item) {
        const Document* const client = item.find("client");
        return client != nullptr && client->text("kind") == "wait-operator";
    };
    if (load.kind == Document::Kind::list && std::ranges::any_of(timeline.children, ends_wait) &&
        std::ranges::none_of(load.children, is_operator))
        load.children.push_back(
            Document::parse("{client: {kind: wait-operator, rate: 1/5s, older_than: 60s}}"));
}

}  // namespace

std::vector<TimedDocument> movable_steps(const Document& scenario) {
    std::vector<TimedDocument> steps;
    if (const Document* const timeline = scenario.find("timeline")) {
        for (const Document& step : timeline->children) {
            if (is_movable(step)) steps.push_back({{round_of(step), time_under(step, "at")}, step});
        }
    }
    sort_by_time(steps);
    return steps;
}

Variant::Variant(Document text, const Scenario& scenario, Duration converge)
    : document{std::move(text)},
      steps{movable_steps(document)},
      chaos{scenario.phases.chaos},
      seed{scenario.seed.value_or(1)},
      phases_{scenario.phases} {
    phases_.converge = std::max(phases_.converge, converge);
    for (const Phases::Round& round : scenario.phases.later_rounds) {
        chaos.push_back(round.chaos);
        phases_.converge = std::max(phases_.converge, round.converge);
    }
    Document& timeline = document.at("timeline");
    timeline.kind = Document::Kind::list;
    std::erase_if(timeline.children, is_movable);
    for (const Document& step : timeline.children)
        last_fixed_round_ = std::max(last_fixed_round_, round_of(step));
    if (Document* const load = document.find("load")) {
        let_jobs_wait(*load);
        add_wait_operator(*load, timeline);
    }
    if (Document* const check = document.find("check")) {
        for (const char* const key : {"always", "sometimes", "eventually", "imported_tasks"})
            check->erase(key);
        if (check->children.empty()) document.erase("check");
    }
    // Longer phases need more of both, so only the wall time ends a variant that is merely slow.
    Document& budget = document.at("budget", Document::Kind::map);
    budget.at("sim").value = "1000h";
    budget.at("events").value = "1000000000";
}

void Variant::drop_rounds_after(std::uint32_t round) {
    chaos.resize(std::min(rounds(), std::max(round, last_fixed_round_)));
    std::erase_if(steps, [&](const TimedDocument& one) { return one.time.round > rounds(); });
}

Document Variant::finish() const {
    Document whole = document;
    whole.at("seed").value = std::to_string(seed);
    std::vector<Duration> lengths = chaos;
    std::vector<TimedDocument> sorted = steps;
    sort_by_time(sorted);
    for (auto& [time, step] : sorted) {
        Duration& length = lengths.at(time.round - 1);
        length = std::max(length,
                          time.at + std::max(time_under(step, "for"), time_under(step, "restart")) +
                              std::chrono::milliseconds{1});
        step.erase("round");
        step.erase("at");
        step.children.insert(step.children.begin(),
                             {{.key = "round", .value = std::to_string(time.round)},
                              {.key = "at", .value = milliseconds_text(time.at)}});
        whole.at("timeline").children.push_back(std::move(step));
    }
    if (whole.at("timeline").children.empty()) whole.erase("timeline");
    Document phases{Document::Kind::list, "phases"};
    const auto add_phase = [&](const char* name, const char* key, Duration time) -> Document& {
        return phases.children.emplace_back(
            Document{.kind = Document::Kind::map,
                     .children = {{.key = "name", .value = name},
                                  {.key = key, .value = seconds_text(time)}}});
    };
    for (const Duration length : lengths) {
        if (!phases.children.empty()) add_phase("rest", "converge", phases_.converge);
        add_phase("chaos", "for", length);
    }
    Document& liveness = add_phase("liveness", "converge", phases_.converge);
    if (phases_.core_is_quorum) liveness.at("core").value = "random-quorum";
    if (phases_.cuts_off_others) liveness.at("others").value = "cut-off";
    whole.at("phases") = std::move(phases);
    return whole;
}

}  // namespace drover::sim
