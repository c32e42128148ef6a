#include "sim/run/sweep.hpp"

#include <atomic>
#include <bit>
#include <map>
#include <mutex>
#include <thread>

#include "sim/scenario/probes.hpp"
#include "sim/world/kernel/current_run.hpp"

namespace drover::sim {
namespace {

RunReport run_once(const Scenario& scenario, std::uint64_t seed, const SweepOptions& options,
                   const RunProgress& progress, unsigned threads) {
    current_run = {&scenario, seed};
    RunReport report = run(scenario, seed, options.trace, progress, threads);
    if (!options.twice) return report;
    const RunReport again = run(scenario, seed, nullptr, progress, threads);
    if (again.hash != report.hash) {
        const CheckName judge{"hash"};
        report.verdict = judge.form().verdict;
        report.check = judge.text();
        report.message = "a second run of the same seed produced a different trace";
        report.as_expected = false;
    }
    return report;
}

// An engine of another release runs only on the thread that has loaded it: see engine_handle.hpp.
unsigned usable_threads(const Scenario& scenario, const SweepOptions& options) {
    return scenario.releases().empty() ? options.threads : 1;
}

class Sweep {
public:
    Sweep(const Scenario& scenario, SeedRange seeds, const SweepOptions& options)
        : scenario_{scenario},
          seeds_{seeds},
          options_{options},
          reports_(seeds.last - seeds.first + 1) {}

    SweepReport report(const Progress& progress) {
        const bool alone = reports_.size() == 1;
        const auto try_seed = [&](std::uint64_t i, unsigned /*thread*/) {
            reports_[i] =
                run_once(scenario_, seeds_.first + i, options_,
                         alone ? options_.progress : RunProgress{}, alone ? options_.threads : 1);
            return reports_[i].as_expected ? std::nullopt : std::optional{reports_[i]};
        };
        return sum(try_cases(scenario_, reports_.size(), options_, progress, try_seed).tried);
    }

private:
    SweepReport sum(std::size_t end) {
        SweepReport sum;
        sum.seeds = seeds_;
        std::vector<bool> sometimes(scenario_.checks.sometimes.size());
        for (std::size_t i = 0; i < end; ++i) {
            RunReport& one = reports_[i];
            ++sum.runs;
            sum.hash = end == 1 ? one.hash : std::rotl(sum.hash, 7) * 0x100000001b3ULL ^ one.hash;
            sum.events += one.events;
            sum.simulated += one.simulated;
            sum.wall += one.wall;
            sum.marks.add_all(one.marks);
            sum.coverage.add(one.coverage);
            if (one.as_expected && sum.refusals.empty()) sum.refusals = one.refusals;
            for (std::size_t k = 0; k < one.sometimes.size(); ++k) {
                if (one.sometimes[k]) sometimes[k] = true;
            }
            if (!one.as_expected && sum.failure) sum.later_failures.push_back(one);
            if (!one.as_expected && !sum.failure) sum.failure = one;
        }
        if (!sum.failure) sum.failure = never_seen(sometimes, sum);
        if (reports_.size() == 1) sum.only = reports_.front();
        return sum;
    }

    // A file pins a seed because other seeds rarely reach the probe of its race.
    [[nodiscard]] bool needs_other_seed(const Assertion& wanted) const {
        const auto& pinned = scenario_.seed;
        return pinned && (*pinned < seeds_.first || *pinned > seeds_.last) &&
               names_probe(wanted.conclusion);
    }

    // A fault or a situation that no run of the whole sweep has met.
    std::optional<RunReport> never_seen(const std::vector<bool>& sometimes,
                                        const SweepReport& sum) const {
        RunReport vacuous;
        vacuous.seed = seeds_.first;
        vacuous.verdict = Class::vacuous;
        vacuous.hash = sum.hash;
        for (std::size_t k = 0; k < sometimes.size(); ++k) {
            if (sometimes[k] || needs_other_seed(scenario_.checks.sometimes[k])) continue;
            vacuous.check = CheckName{"sometimes"}.text();
            vacuous.message = "never seen in any run: " + scenario_.checks.sometimes[k].text;
            break;
        }
        const auto asked = [&](Chance chance, MarkName mark, CheckName what) {
            if (chance.ppm != 0 && sum.marks.count(mark.text()) == 0 && vacuous.check.empty()) {
                vacuous.check = what.text();
                vacuous.message = "world.net asks for " + what.text() + ", but it never happened";
            }
        };
        asked(scenario_.world.servers.loss, "network.lost", "loss");
        asked(scenario_.world.servers.duplicate, "network.duplicated", "dup");
        asked(scenario_.world.servers.reorder, "network.reordered", "reorder");
        if (vacuous.check.empty() || scenario_.expect.verdict == Class::vacuous)
            return std::nullopt;
        return vacuous;
    }

    const Scenario& scenario_;
    SeedRange seeds_;
    const SweepOptions& options_;
    std::vector<RunReport> reports_;
};

}  // namespace

SweepReport sweep(const Scenario& scenario, SeedRange seeds, const SweepOptions& options,
                  const Progress& progress) {
    SweepOptions chosen = options;
    chosen.threads = usable_threads(scenario, options);
    return Sweep{scenario, seeds, chosen}.report(progress);
}

CaseResults<std::uint64_t> try_cases(const Scenario& scenario, std::uint64_t count,
                                     const SweepOptions& options, const Progress& progress,
                                     const TryCase& try_case) {
    std::atomic<std::uint64_t> next{0}, end{count};
    std::mutex mutex;
    std::map<std::uint64_t, RunReport> failed;
    std::uint64_t done = 0;
    const auto work = [&](unsigned thread) {
        for (std::uint64_t index = next++; index < end; index = next++) {
            std::optional<RunReport> failure = try_case(index, thread);
            const std::lock_guard lock{mutex};
            if (progress) progress(++done, count);
            if (!failure) continue;
            failed.emplace(index, std::move(*failure));
            // After a failure only the cases below it still matter.
            if (!options.keep_going) end = failed.begin()->first + 1;
        }
    };
    const unsigned usable = usable_threads(scenario, options);
    std::vector<std::thread> threads;
    for (unsigned i = 1; i < usable && i < count; ++i) threads.emplace_back(work, i);
    work(0);
    for (std::thread& thread : threads) thread.join();
    return {end, {failed.begin(), failed.lower_bound(end)}};
}

}  // namespace drover::sim
