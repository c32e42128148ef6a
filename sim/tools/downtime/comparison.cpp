#include "sim/tools/downtime/comparison.hpp"

#include <algorithm>

#include "engine/base/prng.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/world/releases/releases.hpp"

namespace drover::sim::downtime {
namespace {

constexpr int repetitions = 4;

// A run that ends early may not have registered the job.
JobRecord record_of(const Recording& recording, const Job& job) {
    const auto found = recording.jobs.find(job.id);
    return found == recording.jobs.end() ? JobRecord{} : found->second;
}

// A random tie, such as which instance is updated first, can decide minutes of downtime under one
// and the same release. So the job runs again with other seeds, and each run of the second release
// must be longer than each run of the first.
bool recurs(const Case& one, Script script, const Runner& run_before, const Runner& run_after) {
    script.jobs = {one.job};
    Prng seeds = Prng{script.seed}.stream("repetitions");
    std::vector<Shortage> befores{one.before}, afters{one.after};
    for (int done = 0; done < repetitions; ++done) {
        script.seed = seeds.below(1'000'000'000);
        const Recording before = run_before(script), after = run_after(script);
        if (std::min(before.end, after.end) < script_length) continue;
        befores.push_back(
            shortage_of(one.job, record_of(before, one.job), one.measure, before.end));
        afters.push_back(shortage_of(one.job, record_of(after, one.job), one.measure, after.end));
        for (const Shortage& first : befores) {
            for (const Shortage& second : afters) {
                if (reason_for(first, second) != Reason::none) return false;
            }
        }
    }
    return true;
}

}  // namespace

Runner runner_of(std::string release, std::string more) {
    return [release = std::move(release), more = std::move(more)](const Script& script) {
        const auto scenario =
            read_scenario(scenario_text(script, release) + more, file_name(script, release));
        if (scenario) return record(*scenario, script.seed);
        return Recording{{}, {}, "workload: " + scenario.error().message, {}};
    };
}

// A wait shifts all that follows it, so two runs are compared by their sums, and not moment by
// moment. The first release's explained time is no credit for the second one's unexplained time.
std::optional<Reason> reason_for(const Shortage& before, const Shortage& after) {
    if (after.total() - before.total() <= tolerance) return std::nullopt;
    const auto growth = [&](Reason reason) {
        return after.because(reason) - before.because(reason);
    };
    if (growth(Reason::none) > tolerance) return Reason::none;
    // A wait moves the unavoidable times, so their growth is a fault only without more waiting.
    const Reason main = std::ranges::max(guarantees, {}, growth);
    const bool has_grown = growth(Reason::none) + growth(Reason::unavoidable) > tolerance;
    return has_grown && growth(main) <= Duration{} ? Reason::none : main;
}

std::uint32_t Comparison::level() const {
    return std::min(level_of_release(from), level_of_release(to));
}

void Comparison::add_seed(std::uint64_t seed) {
    add(draw_script(seed, level()), runner_of(from), runner_of(to));
}

void Comparison::add(const Script& script, const Runner& run_before, const Runner& run_after) {
    const Recording before = run_before(script), after = run_after(script);
    ++scripts;
    jobs += script.jobs.size();
    const auto note_failure = [&](const std::string& release, const Recording& run) {
        const bool is_refused = run.failure.starts_with("workload:");
        if (run.end < script_length || is_refused || (release == "HEAD" && !run.failure.empty()))
            failed_runs.push_back({script.seed, release, run.failed_at, run.failure});
    };
    note_failure(from, before);
    note_failure(to, after);
    const Duration end = std::min(before.end, after.end);
    for (const Job& job : script.jobs) {
        const JobRecord first = record_of(before, job), second = record_of(after, job);
        for (const Measure measure : measures) {
            Case one{script.seed, job, measure, shortage_of(job, first, measure, end),
                     shortage_of(job, second, measure, end)};
            Totals& total = totals.at(static_cast<std::size_t>(measure));
            total.before += one.before.total();
            total.after += one.after.total();
            const auto reason = reason_for(one.before, one.after);
            if (!reason) continue;
            one.reason = *reason;
            if (reason == Reason::none) {
                if (!recurs(one, script, run_before, run_after)) {
                    ++chance_cases;
                    continue;
                }
                one.record_before = first;
                one.record_after = second;
            }
            cases.push_back(std::move(one));
        }
    }
}

std::size_t Comparison::count(Reason reason) const {
    return static_cast<std::size_t>(std::ranges::count(cases, reason, &Case::reason));
}

}  // namespace drover::sim::downtime
