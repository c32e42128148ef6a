#include "sim/tools/downtime/report.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"
#include "engine/state/features.hpp"

namespace drover::sim::downtime {
namespace {

using schema::JsonValue;

struct Wording {
    std::string_view key, meaning;
};

Wording wording_of(Reason reason) {
    switch (reason) {
        case Reason::name_held:
            return {"alone", "an earlier allocation of the name still ran"};
        case Reason::node_not_down:
            return {"alone-until-down", "that allocation's node had crashed, and was not down yet"};
        case Reason::budget:
            return {"disruption-budget", "max_parallel instances were out of service"};
        case Reason::none:
        case Reason::unavoidable:
            break;
    }
    return {"none", "no guarantee explains it"};
}

Wording wording_of(Measure measure) {
    return measure == Measure::instances ? Wording{"instances", "short of instances"}
                                         : Wording{"version", "without the requested version"};
}

std::int64_t milliseconds_of(Duration time) { return time / std::chrono::milliseconds{1}; }

std::string seconds_text(Duration time) {
    const std::int64_t tenths = milliseconds_of(time) / 100;
    return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + "s";
}

std::string times_text(const Comparison& comparison, Measure measure, Totals times) {
    return std::string{wording_of(measure).meaning} + " for " + seconds_text(times.after) +
           " under " + comparison.to + ", and for " + seconds_text(times.before) + " under " +
           comparison.from;
}

std::string longest_intervals_text(std::vector<Interval> intervals) {
    constexpr std::size_t shown = 3;
    std::ranges::stable_sort(intervals, {}, [](Interval one) { return one.from - one.to; });
    intervals.resize(std::min(intervals.size(), shown));
    std::string text;
    for (const Interval& one : intervals)
        text += (text.empty() ? "" : ", ") + seconds_text(one.from) + " to " + seconds_text(one.to);
    return text;
}

// Lists what the operator asked for, and then each allocation in the order of its start.
std::string record_text(const std::string& release, JobRecord record) {
    std::string text = "     under " + release + ":";
    for (const Order& order : record.orders) {
        text += " " + seconds_text(order.at) +
                (order.count == 0 ? " stop;"
                                  : " " + std::to_string(order.count) + " of revision " +
                                        std::to_string(order.revision) + ";");
    }
    std::ranges::stable_sort(record.instances, {},
                             [](const Instance& one) { return one.processes.front().start; });
    for (const Instance& one : record.instances) {
        text += "\n       [" + std::to_string(one.index) + "] revision " +
                std::to_string(one.revision) + " on " + one.machine + ":";
        for (const Process& process : one.processes) {
            text += " " + process.task + " " + seconds_text(process.start) + ".." +
                    (process.end == not_yet ? "" : seconds_text(process.end));
        }
        if (one.stop_order != not_yet) text += ", stop order at " + seconds_text(one.stop_order);
        if (one.crash != not_yet) text += ", crash at " + seconds_text(one.crash);
    }
    return text + "\n";
}

std::vector<std::string> not_judged(const Comparison& comparison) {
    std::vector<std::string> topics{"the length of a rollout after its first instance",
                                    "faults of single nodes or of the network",
                                    "scarce resources",
                                    "volumes",
                                    "health checks",
                                    "jobs other than services",
                                    "the upgrade itself",
                                    "the built-in checks of a recorded release"};
    if (comparison.level() < state::release_0_5_level)
        topics.emplace_back("max_surge, which needs release 0.5.0");
    if (comparison.chance_cases > 0) {
        topics.push_back("cases without a reason that did not recur with other random delays (" +
                         std::to_string(comparison.chance_cases) + ")");
    }
    return topics;
}

JsonValue case_json(const Comparison& comparison, const Case& one) {
    JsonValue::Array intervals;
    for (const Interval& interval : one.after.unexplained) {
        intervals.emplace_back(JsonValue::Object{{"from_ms", milliseconds_of(interval.from)},
                                                 {"to_ms", milliseconds_of(interval.to)}});
    }
    return JsonValue::Object{{"seed", one.seed},
                             {"job", one.job.id},
                             {"settings", settings_text(one.job)},
                             {"measure", std::string{wording_of(one.measure).key}},
                             {"old_ms", milliseconds_of(one.before.total())},
                             {"new_ms", milliseconds_of(one.after.total())},
                             {"reason", std::string{wording_of(one.reason).key}},
                             {"unexplained", std::move(intervals)},
                             {"replay", replay_command(comparison, one.seed)}};
}

}  // namespace

std::string case_text(const Comparison& comparison, const Case& one) {
    return one.job.id + " is " +
           times_text(comparison, one.measure, {one.before.total(), one.after.total()}) + ": " +
           std::string{wording_of(one.reason).meaning};
}

std::string failed_run_text(const FailedRun& run) {
    return "the run of " + run.release + " fails a check at " + seconds_text(run.at) + ": " +
           run.message;
}

std::string replay_command(const Comparison& comparison, std::uint64_t seed) {
    const std::string number = std::to_string(seed);
    return "sim downtime " + comparison.from + " " + comparison.to + " --seeds " + number + ".." +
           number + " -v --keep downtime";
}

std::string summary_text(const Comparison& comparison) {
    std::string text = "Downtime of " + std::to_string(comparison.jobs) + " drawn jobs:\n";
    for (const Measure measure : measures) {
        const Totals& totals = comparison.totals.at(static_cast<std::size_t>(measure));
        text += "- They are " + times_text(comparison, measure, totals) + ".\n";
    }
    text += "\n| More than " + seconds_text(tolerance) + " longer, because | Guarantee | Cases |\n";
    text += "|---|---|---|\n";
    for (const Reason reason :
         {Reason::name_held, Reason::node_not_down, Reason::budget, Reason::none}) {
        const Wording wording = wording_of(reason);
        text += "| " + std::string{wording.meaning} + " | " + std::string{wording.key} + " | " +
                std::to_string(comparison.count(reason)) + " |\n";
    }
    return text + "\nNot judged: " + joined(not_judged(comparison), "; ") + ".\n";
}

std::string report_text(const Comparison& comparison, bool lists_all) {
    std::string text;
    for (const Case& one : comparison.cases) {
        const std::string line =
            "seed " + std::to_string(one.seed) + ": " + case_text(comparison, one) + "\n";
        if (one.reason != Reason::none) {
            if (lists_all) text += "ok   " + line;
            continue;
        }
        text += "FAIL " + line + "     longest times without a reason: " +
                longest_intervals_text(one.after.unexplained) +
                "\n     job: " + settings_text(one.job) +
                "\n     replay: " + replay_command(comparison, one.seed) + "\n";
        if (lists_all) {
            text += record_text(comparison.from, one.record_before) +
                    record_text(comparison.to, one.record_after);
        }
    }
    for (const FailedRun& run : comparison.failed_runs) {
        text += "FAIL seed " + std::to_string(run.seed) + ": " + failed_run_text(run) +
                "\n     replay: " + replay_command(comparison, run.seed) + "\n";
    }
    if (!text.empty()) text += "\n";
    const char* const verdict =
        comparison.count(Reason::none) > 0 ? "FAIL: some downtime is longer without a reason."
        : comparison.holds()               ? "pass: no downtime is longer without a reason."
                             : "FAIL: some runs have failed, so their downtime proves nothing.";
    return text + summary_text(comparison) + "\n" + verdict + "\n";
}

JsonValue report_json(const Comparison& comparison) {
    JsonValue::Object totals;
    for (const Measure measure : measures) {
        const Totals& one = comparison.totals.at(static_cast<std::size_t>(measure));
        totals.emplace_back(wording_of(measure).key,
                            JsonValue::Object{{"old_ms", milliseconds_of(one.before)},
                                              {"new_ms", milliseconds_of(one.after)}});
    }
    JsonValue::Array cases, failed_runs, topics;
    for (const Case& one : comparison.cases) cases.push_back(case_json(comparison, one));
    for (const FailedRun& run : comparison.failed_runs) {
        failed_runs.emplace_back(JsonValue::Object{{"seed", run.seed},
                                                   {"release", run.release},
                                                   {"at_ms", milliseconds_of(run.at)},
                                                   {"message", run.message}});
    }
    for (const std::string& one : not_judged(comparison)) topics.emplace_back(one);
    return JsonValue::Object{{"from", comparison.from},
                             {"to", comparison.to},
                             {"holds", comparison.holds()},
                             {"scripts", comparison.scripts},
                             {"jobs", comparison.jobs},
                             {"totals", std::move(totals)},
                             {"cases", std::move(cases)},
                             {"chance_cases", comparison.chance_cases},
                             {"failed_runs", std::move(failed_runs)},
                             {"not_judged", std::move(topics)}};
}

}  // namespace drover::sim::downtime
