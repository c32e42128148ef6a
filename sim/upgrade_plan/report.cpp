// Formats an upgrade plan. See plan.hpp.
#include "engine/base/release.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/views/words.hpp"
#include "sim/upgrade_plan/plan.hpp"

namespace drover::sim {
namespace {

std::string result_of(const ProofRow& row) {
    return row.verdict == Class::pass ? "pass" : row.verdict == Class::budget ? "skipped" : "fail";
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
    line(std::to_string(std::ranges::count(plan.paths, "pass", result_of)) + " of " +
         std::to_string(plan.paths.size()) + " paths pass.");
    if (const auto skipped = std::ranges::count(plan.paths, "skipped", result_of))
        line("The time limit left out " + views::counted(skipped, "path") + "; raise --limit.");
    for (const ProofRow& row : plan.paths) {
        if (result_of(row) == "fail") line("FAIL " + row.name + ": " + failure_of(row));
    }
    return text + "\nResult: " +
           (plan.verdict == Verdict::safe
                ? "The upgrade is safe on these paths, and no task restarts.\n"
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
        paths.emplace_back(Json::Object{
            {"name", row.name}, {"result", result_of(row)}, {"failure", failure_of(row)}});
    }
    return schema::print_json(
        Json::Object{{"from", plan.from},
                     {"to", std::string{own_release}},
                     {"verdict", verdicts.at(static_cast<std::size_t>(plan.verdict))},
                     {"steps", list(plan.steps)},
                     {"point_of_no_return", std::int64_t{std::ssize(plan.steps)}},
                     {"warnings", list(plan.warnings)},
                     {"changes", std::move(changes)},
                     {"paths", std::move(paths)}},
        true);
}

}  // namespace drover::sim
