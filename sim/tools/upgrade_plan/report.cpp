// Formats an upgrade plan. See plan.hpp.
#include "engine/base/release.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/tools/coverage/check_coverage.hpp"
#include "sim/tools/upgrade_plan/plan.hpp"

namespace drover::sim {
namespace {

std::string result_of(const ProofRow& row) {
    return row.verdict == Class::pass ? "pass" : row.verdict == Class::budget ? "skipped" : "fail";
}

bool is_own_path(const ProofRow& row) { return row.name.starts_with(own_path_prefix); }

std::string tally_of(std::vector<ProofRow> paths, bool own) {
    std::erase_if(paths, [&](const ProofRow& row) { return is_own_path(row) != own; });
    return std::to_string(std::ranges::count(paths, "pass", result_of)) + " of " +
           std::to_string(paths.size()) + " paths pass.";
}

std::string failure_of(const ProofRow& row) {
    if (result_of(row) != "fail") return {};
    return (row.step.empty() ? "" : "after " + row.step + ": ") + row.check + ": " +
           row.message.substr(0, row.message.find('\n'));
}

}  // namespace

std::string plan_text(const UpgradePlan& plan) {
    using Verdict = UpgradePlan::Verdict;
    if (plan.verdict == Verdict::up_to_date)
        return "The cluster has finalized " + plan.from + ", so there is nothing to upgrade.\n";
    std::string text = "Upgrade from " + plan.from + " to " + std::string{own_release} + "\n";
    const auto line = [&](const std::string& one) {
        text += "  " + escaped_for_terminal(one) + "\n";
    };
    text += "\nSteps\n";
    for (int number = 0; const std::string& step : plan.steps)
        line(std::to_string(++number) + ". " + step);
    line("Step " + std::to_string(plan.steps.size()) +
         " is the point of no return. Before it, every agent can roll back to " + plan.from + ".");
    std::ranges::for_each(plan.warnings, line);
    text += "\nChanged Behaviour\n";
    for (const ChangedBehaviour& one : plan.changes) {
        line(one.kind + ": " + views::listed(one.names));
        line("  " + one.change);
    }
    text += "\nProof\n";
    line("With your state, up and back: " + tally_of(plan.paths, true));
    line("With a built-in load: " + tally_of(plan.paths, false));
    if (const auto skipped = std::ranges::count(plan.paths, "skipped", result_of))
        line("The time limit left out " + views::counted(skipped, "path") + "; raise --limit.");
    for (const ProofRow& row : plan.paths) {
        if (result_of(row) == "fail") line("FAIL " + row.name + ": " + failure_of(row));
    }
    text += "\nNot Run\n";
    line("Drivers, plugins and the agents' configuration are not simulated.");
    if (!plan.jobs_with_templates.empty()) {
        line("The templates of these jobs are not rendered: " +
             views::listed(plan.jobs_with_templates));
        line(
            "  A template that renders differently can restart its task, so upgrade one node "
            "first.");
    }
    for (const std::string& one :
         split<std::string>(omissions_as_text(checks_of(plan.paths)), '\n')) {
        if (!one.empty()) line(one);
    }
    return text + "\nResult: " +
           (plan.verdict == Verdict::safe ? "The upgrade is safe on these paths. They do not cover "
                                            "what is listed under Not Run.\n"
            : plan.verdict == Verdict::unsafe ? "Do not upgrade.\n"
                                              : "The proof did not finish with your state.\n");
}

std::string plan_json(const UpgradePlan& plan) {
    using Json = schema::JsonValue;
    constexpr std::array verdicts{"safe", "unsafe", "incomplete", "up-to-date"};
    const auto list = [](const auto& texts) { return Json::Array(texts.begin(), texts.end()); };
    Json::Array changes, paths;
    for (const ChangedBehaviour& one : plan.changes) {
        changes.emplace_back(
            Json::Object{{"kind", one.kind}, {"names", list(one.names)}, {"change", one.change}});
    }
    for (const ProofRow& row : plan.paths) {
        paths.emplace_back(Json::Object{{"name", row.name},
                                        {"own_state", is_own_path(row)},
                                        {"result", result_of(row)},
                                        {"failure", failure_of(row)}});
    }
    return schema::print_json(
        Json::Object{{"from", plan.from},
                     {"to", std::string{own_release}},
                     {"verdict", verdicts.at(static_cast<std::size_t>(plan.verdict))},
                     {"steps", list(plan.steps)},
                     {"point_of_no_return", std::int64_t{std::ssize(plan.steps)}},
                     {"warnings", list(plan.warnings)},
                     {"unrendered_jobs", list(plan.jobs_with_templates)},
                     {"changes", std::move(changes)},
                     {"paths", std::move(paths)},
                     {"not_judged", omissions_as_json(checks_of(plan.paths))}},
        true);
}

}  // namespace drover::sim
