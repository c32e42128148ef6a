#include "sim/tools/upgrade_proof/report.hpp"

#include <algorithm>

#include "engine/schema/json_value.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/coverage/check_coverage.hpp"
#include "sim/tools/downtime/report.hpp"

namespace drover::sim {
namespace {

using schema::JsonValue;

std::string last_step_before(const Scenario& scenario, Duration time) {
    std::string last = "the start";
    Duration latest{};
    for (const Step& step : scenario.timeline) {
        if (!step.at || *step.at > time || *step.at < latest) continue;
        last = step.id;
        latest = *step.at;
    }
    return last;
}

bool is_good(const ProofRow& row) { return row.verdict == Class::pass; }

// Keeps only the first line and escapes `|`, because both would end a Markdown table cell.
std::string cell(const std::string& text) {
    std::string safe;
    for (const char one : text) {
        if (one == '\n') break;
        if (one == '|') safe += '\\';
        safe += one;
    }
    return safe;
}

}  // namespace

Tally checks_of(const std::vector<ProofRow>& rows) {
    Tally sum;
    for (const ProofRow& row : rows) sum.add(row.checks);
    return sum;
}

ProofRow row_of(const ProofCase& one, const SweepReport& report) {
    ProofRow row{one.name, report.runs, Class::pass, {}, {}, {}, {}, report.coverage.checks};
    if (!report.failure) return row;
    row.verdict = report.failure->verdict;
    row.seed = report.failure->seed;
    row.check = report.failure->check;
    row.step = last_step_before(one.scenario, report.failure->failed_at);
    row.message = report.failure->message;
    return row;
}

ProofRow row_of(const downtime::Comparison& comparison) {
    ProofRow row{"downtime", comparison.scripts, Class::pass, {}, {}, {}, {}};
    const auto unexplained =
        std::ranges::find(comparison.cases, downtime::Reason::none, &downtime::Case::reason);
    if (unexplained != comparison.cases.end()) {
        row.verdict = Class::liveness;
        row.seed = unexplained->seed;
        row.message = downtime::case_text(comparison, *unexplained);
    } else if (!comparison.failed_runs.empty()) {
        row.verdict = Class::vacuous;
        row.seed = comparison.failed_runs.front().seed;
        row.message = downtime::failed_run_text(comparison.failed_runs.front());
    }
    if (!row.seed) return row;
    row.check = row.name;
    row.message += "; replay: " + downtime::replay_command(comparison, *row.seed);
    return row;
}

std::string proof_as_markdown(const Proof& proof, const std::vector<ProofRow>& rows,
                              const downtime::Comparison& comparison) {
    std::string out = "| From " + proof.from + " to " + proof.to +
                      " | Runs | Verdict | What went wrong |\n|---|---|---|---|\n";
    for (const ProofRow& row : rows) {
        const std::string verdict{word_of(class_words, row.verdict)};
        out += "| " + row.name + " | " + std::to_string(row.runs) + " | " + verdict + " | ";
        if (!is_good(row)) {
            if (row.seed) out += "seed " + std::to_string(*row.seed) + ", ";
            if (!row.step.empty()) out += cell("after " + row.step + ": ");
            out += cell(row.check + ": " + row.message);
        }
        out += " |\n";
    }
    if (comparison.scripts > 0) out += "\n" + downtime::summary_text(comparison);
    if (const std::string omissions = omissions_as_text(checks_of(rows)); !omissions.empty())
        out += "\n```text\n" + omissions + "```\n";
    const auto bad = rows.size() - static_cast<std::size_t>(std::ranges::count_if(rows, is_good));
    return out + "\n" +
           (bad == 0 ? "All " + std::to_string(rows.size()) + " ways hold.\n"
                     : std::to_string(bad) + " of " + std::to_string(rows.size()) +
                           " ways fail: do not upgrade like this.\n");
}

std::string proof_as_json(const Proof& proof, const std::vector<ProofRow>& rows,
                          const downtime::Comparison& comparison) {
    JsonValue::Array ways;
    for (const ProofRow& row : rows) {
        JsonValue::Object way{{"name", row.name},
                              {"runs", static_cast<std::int64_t>(row.runs)},
                              {"verdict", std::string{word_of(class_words, row.verdict)}}};
        if (!is_good(row)) {
            if (row.seed) way.emplace_back("seed", static_cast<std::int64_t>(*row.seed));
            way.emplace_back("check", row.check);
            way.emplace_back("after_step", row.step);
            way.emplace_back("message", row.message);
        }
        ways.emplace_back(std::move(way));
    }
    JsonValue::Object all{{"from", proof.from},
                          {"to", proof.to},
                          {"holds", std::ranges::all_of(rows, is_good)},
                          {"ways", std::move(ways)},
                          {"not_judged", omissions_as_json(checks_of(rows))}};
    if (comparison.scripts > 0) all.emplace_back("downtime", downtime::report_json(comparison));
    return schema::print_json(std::move(all), true) + "\n";
}

}  // namespace drover::sim
