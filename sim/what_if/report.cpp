// See report.hpp.
#include "sim/what_if/report.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/views/words.hpp"
#include "sim/narration/table.hpp"
#include "sim/timeline/timeline.hpp"

namespace drover::sim {
namespace {

using schema::JsonValue;
using std::to_string;

std::string whole_seconds(Duration time) {
    return duration_text(std::chrono::ceil<std::chrono::seconds>(time));
}

double in_seconds(Duration time) {
    return std::chrono::duration<double>{std::chrono::floor<std::chrono::milliseconds>(time)}
        .count();
}

std::string job_label(const state::JobKey& job) {
    return job.namespace_ == "default" ? job.id : job.id + " (" + job.namespace_ + ")";
}

std::string verdict_of(const WhatIfOutcome& outcome) {
    if (!outcome.keeps_quorum()) return "The servers lose their quorum.";
    if (!outcome.has_settled)
        return "The cluster is still busy after " + whole_seconds(outcome.time) +
               "; raise --horizon to see the end.";
    if (outcome.survives()) return "The cluster survives.";
    const auto jobs = std::ranges::count_if(outcome.jobs, &JobOutcome::newly_missing);
    return views::counted(outcome.newly_missing(), "instance") + " of " +
           views::counted(jobs, "job") + " cannot run.";
}

std::string jobs_table(const WhatIfOutcome& outcome) {
    if (outcome.jobs.empty()) return "No job is affected.\n";
    Table rows{{"Job", "Before", "Lowest", "After", "Missing", "Preempted", "Degraded", "Reason"}};
    for (const JobOutcome& job : outcome.jobs) {
        rows.push_back({job_label(job.job), to_string(job.before), to_string(job.lowest),
                        to_string(job.running), to_string(job.missing), to_string(job.preempted),
                        job.recovers ? whole_seconds(job.degraded_for) : "permanently",
                        job.reason});
    }
    return table_text(rows);
}

JsonValue job_json(const JobOutcome& job) {
    JsonValue::Array timeline;
    for (const auto& [time, count] : job.instances)
        timeline.emplace_back(JsonValue::Object{{"seconds", in_seconds(time)}, {"running", count}});
    return JsonValue::Object{{"namespace", job.job.namespace_},
                             {"id", job.job.id},
                             {"before", job.before},
                             {"lowest", job.lowest},
                             {"running", job.running},
                             {"missing", job.missing},
                             {"missing_before", job.missing_before},
                             {"blocked", job.blocked},
                             {"preempted", job.preempted},
                             {"degraded_seconds", in_seconds(job.degraded_for)},
                             {"recovers", job.recovers},
                             {"reason", job.reason},
                             {"timeline", std::move(timeline)}};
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
    return text + "What if " + escaped_for_terminal(worst.change) + "?\n\n" + jobs_table(worst) +
           "\nQuorum: " + (worst.keeps_quorum() ? "kept" : "lost") + ", with " +
           to_string(worst.servers_left) + " of " + views::counted(worst.servers, "server") +
           "\nResult: " + verdict_of(worst) + "\n";
}

std::string what_if_json(const std::vector<WhatIfOutcome>& outcomes) {
    JsonValue::Array cases;
    for (const WhatIfOutcome& one : outcomes) {
        JsonValue::Array jobs, events;
        std::ranges::transform(one.jobs, std::back_inserter(jobs), job_json);
        for (const auto& [time, text] : one.events)
            events.emplace_back(JsonValue::Object{{"seconds", in_seconds(time)}, {"text", text}});
        cases.emplace_back(JsonValue::Object{{"change", one.change},
                                             {"survives", one.survives()},
                                             {"quorum", one.keeps_quorum()},
                                             {"servers", one.servers},
                                             {"servers_left", one.servers_left},
                                             {"settled", one.has_settled},
                                             {"seconds", in_seconds(one.time)},
                                             {"jobs", std::move(jobs)},
                                             {"events", std::move(events)}});
    }
    return schema::print_json(JsonValue::Object{{"survives", outcomes.front().survives()},
                                                {"worst", outcomes.front().change},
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
