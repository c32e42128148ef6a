#include "sim/tools/what_if/report.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/run/narration/table.hpp"
#include "sim/tools/timeline/timeline.hpp"

namespace drover::sim {
namespace {

using schema::JsonValue;
using std::to_string;

double in_seconds(Duration time) {
    return std::chrono::duration<double>{std::chrono::floor<std::chrono::milliseconds>(time)}
        .count();
}

const char* verdict_word(Survival verdict) {
    return std::array{"survives", "cannot-tell", "fails"}.at(static_cast<std::size_t>(verdict));
}

std::string verdict_of(const WhatIfOutcome& outcome) {
    if (outcome.verdict() == Survival::fails) return outcome.failures.front();
    if (outcome.failed_seeds > 0)
        return "Cannot tell. It fails with " + to_string(outcome.failed_seeds) + " of " +
               to_string(outcome.seeds) + " seeds: " + outcome.failures.front();
    if (!outcome.doubts.empty()) return "Cannot tell. " + outcome.doubts.front();
    const auto worst = std::ranges::max_element(outcome.jobs, {}, &JobOutcome::outage);
    std::string text = "The cluster survives.";
    if (worst != outcome.jobs.end() && worst->outage != Duration{})
        text += " The job " + job_label(worst->job) + " is down for up to " +
                whole_seconds(worst->outage) + ".";
    const auto drain = std::ranges::find(outcome.waits, "drain", &NamedWait::kind);
    if (outcome.drain_is_overdue)
        text += " The drain lasts until its deadline." +
                (drain == outcome.waits.end() ? "" : " " + drain->sentence());
    const auto down = std::ranges::max_element(outcome.jobs, {}, [](const JobOutcome& job) {
        return std::pair{job.was_down(), job.down_before};
    });
    const auto down_count = std::ranges::count_if(outcome.jobs, &JobOutcome::was_down);
    if (down_count > 0) text += " " + down_sentence(*down);
    if (down_count > 1) text += " In all, " + to_string(down_count) + " jobs were already down.";
    return text;
}

std::string range_text(const std::string& low, const std::string& high) {
    return low == high ? low : low + "-" + high;
}

std::string outage_text(const JobOutcome& job) {
    if (job.is_down) return "permanently";
    const auto [shortest, longest] = job.outage_range;
    const std::string caused = range_text(whole_seconds(shortest), whole_seconds(longest));
    if (!job.was_down()) return caused;
    const std::string before = "already down for " + whole_seconds(job.down_before);
    return longest == Duration{} ? before : caused + ", and " + before;
}

std::string jobs_table(const WhatIfOutcome& outcome) {
    if (outcome.jobs.empty()) return "No job is affected.\n";
    Table rows{{"Job", "Before", "Lowest", "After", "Missing", "Preempted", "Degraded", "Outage",
                "Reason"}};
    for (const JobOutcome& job : outcome.jobs) {
        rows.push_back(
            {job_label(job.job), to_string(job.before), to_string(job.lowest),
             range_text(to_string(job.running_range.first), to_string(job.running_range.second)),
             to_string(job.missing), to_string(job.preempted),
             job.recovers ? whole_seconds(job.degraded_for) : "permanently", outage_text(job),
             job.reason});
    }
    return table_text(rows);
}

std::string findings_text(const WhatIfOutcome& outcome) {
    constexpr std::size_t lines_max = 20;
    std::string text;
    const auto add = [&](const char* title, std::vector<std::string> lines) {
        // The result's own line has the gravest finding.
        std::erase_if(lines, [result = verdict_of(outcome)](const auto& line) {
            return result.ends_with(line);
        });
        if (!lines.empty()) text += std::string{"\n"} + title + "\n";
        for (std::size_t i = 0; i < std::min(lines.size(), lines_max); ++i)
            text += "  " + escaped_for_terminal(lines[i]) + "\n";
        if (lines.size() > lines_max)
            text += "  --json lists " + to_string(lines.size() - lines_max) + " more.\n";
    };
    std::vector<std::string> rollbacks, waits;
    for (const Rollback& one : outcome.rollbacks)
        rollbacks.insert(rollbacks.end(), one.sentences.begin(), one.sentences.end());
    for (const NamedWait& one : outcome.waits) waits.push_back(one.sentence());
    add("Rollback", rollbacks);
    add("Waits", waits);
    add("Lost Data", outcome.lost_data);
    add("Other Failures", outcome.failures);
    add("Unknown", outcome.doubts);
    add("Assumptions", outcome.assumptions);
    return text;
}

JsonValue json_list(const std::vector<std::string>& texts) {
    return JsonValue::Array(texts.begin(), texts.end());
}

JsonValue job_json(const JobOutcome& job) {
    JsonValue::Array timeline;
    for (const auto& [time, count] : job.instances)
        timeline.emplace_back(JsonValue::Object{{"seconds", in_seconds(time)}, {"running", count}});
    return JsonValue::Object{
        {"namespace", job.job.namespace_},
        {"id", job.job.id},
        {"before", job.before},
        {"lowest", job.lowest},
        {"running", job.running},
        {"missing", job.missing},
        {"missing_before", job.missing_before},
        {"blocked", job.blocked},
        {"preempted", job.preempted},
        {"stopped", job.stopped},
        {"degraded_seconds", in_seconds(job.degraded_for)},
        {"recovers", job.recovers},
        {"running_range", JsonValue::Array{job.running_range.first, job.running_range.second}},
        {"outage_seconds", in_seconds(job.outage)},
        {"outage_range",
         JsonValue::Array{in_seconds(job.outage_range.first), in_seconds(job.outage_range.second)}},
        {"down", job.is_down || job.stays_down},
        {"down_since", job.down_since.value()},
        {"down_before_seconds", in_seconds(job.down_before)},
        {"lost_dependencies", json_list(job.lost_dependencies)},
        {"restarted_by", json_list(job.restarted_by)},
        {"reason", job.reason},
        {"timeline", std::move(timeline)}};
}

JsonValue wait_json(const NamedWait& wait) {
    return JsonValue::Object{{"namespace", wait.job.namespace_},
                             {"job", wait.job.id},
                             {"kind", wait.kind},
                             {"text", wait.text},
                             {"seconds", in_seconds(wait.length)},
                             {"ends", wait.has_ended}};
}

JsonValue rollback_json(const Rollback& one) {
    const auto seconds = [](const auto& time) {
        return time ? JsonValue{in_seconds(*time)} : JsonValue{};
    };
    return JsonValue::Object{
        {"namespace", one.job.namespace_},
        {"job", one.job.id},
        {"assumed", one.assumed == FailureMode::none      ? ""
                    : one.assumed == FailureMode::crashes ? "crashes"
                                                          : "unhealthy"},
        {"deployment", one.deployment},
        {"fails_after_seconds", seconds(one.fails_after)},
        {"reverts", one.reverts_to.has_value()},
        {"reverts_to", one.reverts_to ? JsonValue{*one.reverts_to} : JsonValue{}},
        {"whole_after_seconds", seconds(one.whole_after)},
        {"command", one.command},
        {"text", joined(one.sentences, " ")}};
}

}  // namespace

std::string what_if_text(const std::vector<WhatIfOutcome>& outcomes) {
    std::string text;
    if (outcomes.size() > 1) {
        Table rows{{"Case", "Result"}};
        for (const auto& one : outcomes) rows.push_back({one.change, verdict_of(one)});
        text = table_text(rows) + "\nThe worst case follows.\n\n";
    }
    const WhatIfOutcome& worst = outcomes.front();
    std::string effects;
    for (const migration::Finding& one : worst.release)
        effects += escaped_for_terminal(one.subject + ": " + one.text) + "\n";
    return text + "What if " + escaped_for_terminal(worst.change) + "?\n\n" + effects +
           (effects.empty() ? "" : "\n") + jobs_table(worst) + findings_text(worst) +
           "\nChecks: the model of the manual is off; sim run judges the engine's decisions" +
           "\nSeeds: " + to_string(worst.seeds) +
           (worst.seeds > 1 ? "; a figure that differs between them is a range" : "") +
           "\nQuorum: " + (worst.keeps_quorum() ? "kept" : "lost") + ", with " +
           to_string(worst.servers_left) + " of " + views::counted(worst.servers, "server") +
           "\nResult: " + escaped_for_terminal(verdict_of(worst)) + "\n";
}

std::string what_if_json(const std::vector<WhatIfOutcome>& outcomes) {
    JsonValue::Array cases;
    for (const WhatIfOutcome& one : outcomes) {
        JsonValue::Array jobs, events, release, waits, rollbacks;
        std::ranges::transform(one.waits, std::back_inserter(waits), wait_json);
        std::ranges::transform(one.rollbacks, std::back_inserter(rollbacks), rollback_json);
        for (const migration::Finding& effect : one.release)
            release.emplace_back(
                JsonValue::Object{{"subject", effect.subject},
                                  {"text", effect.text},
                                  {"ordered", effect.kind == migration::Finding::Kind::ordered}});
        std::ranges::transform(one.jobs, std::back_inserter(jobs), job_json);
        for (const auto& [time, text] : one.events)
            events.emplace_back(JsonValue::Object{{"seconds", in_seconds(time)}, {"text", text}});
        cases.emplace_back(JsonValue::Object{{"change", one.change},
                                             {"survives", one.survives()},
                                             {"verdict", verdict_word(one.verdict())},
                                             {"result", verdict_of(one)},
                                             {"failures", json_list(one.failures)},
                                             {"unknown", json_list(one.doubts)},
                                             {"assumptions", json_list(one.assumptions)},
                                             {"lost_data", json_list(one.lost_data)},
                                             {"seeds", one.seeds},
                                             {"failed_seeds", one.failed_seeds},
                                             {"quorum", one.keeps_quorum()},
                                             {"servers", one.servers},
                                             {"servers_left", one.servers_left},
                                             {"settled", one.has_settled},
                                             {"seconds", in_seconds(one.time)},
                                             {"jobs", std::move(jobs)},
                                             {"waits", std::move(waits)},
                                             {"rollbacks", std::move(rollbacks)},
                                             {"events", std::move(events)}});
        if (!release.empty()) cases.back().set("release", std::move(release));
    }
    return schema::print_json(
        JsonValue::Object{{"survives", outcomes.front().survives()},
                          {"verdict", verdict_word(outcomes.front().verdict())},
                          {"worst", outcomes.front().change},
                          {"model_checks", "off"},
                          {"cases", std::move(cases)}},
        true);
}

std::string what_if_timeline(const WhatIfOutcome& outcome) {
    using Kind = RunNote::Kind;
    std::vector<RunNote> notes;
    for (const auto& [time, text] : outcome.events) {
        notes.push_back(
            {.kind = notes.empty() ? Kind::fault : Kind::state, .text = text, .at = Instant{time}});
    }
    for (const JobOutcome& job : outcome.jobs) {
        RunNote note{.kind = Kind::state,
                     .causes = {1},
                     .table = "jobs",
                     .subject = job_label(job.job),
                     .job = job.job.id};
        const auto add = [&](Duration time, std::int64_t count, const std::string& more) {
            note.text = "runs " + views::counted(count, "instance") + more;
            note.at = Instant{time};
            notes.push_back(note);
        };
        add({}, job.before, " before the change");
        for (const auto& [time, count] : job.instances) add(time, count, "");
        if (!job.reason.empty()) add(outcome.time, job.running, "; " + job.reason);
    }
    std::ranges::stable_sort(notes, {}, &RunNote::at);
    TimelineWriter writer;
    for (RunNote& note : notes) writer.add(std::move(note));
    if (!outcome.survives())
        writer.add({.kind = Kind::violation,
                    .text = verdict_of(outcome),
                    .causes = {1},
                    .at = Instant{outcome.time}});
    return writer.finish("What if " + outcome.change + "?", std::nullopt, outcome.time, {});
}

}  // namespace drover::sim
