#include "sim/run/sweep.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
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

class Sweep {
public:
    Sweep(const Scenario& scenario, SeedRange seeds, const SweepOptions& options,
          const Progress& progress)
        : scenario_{scenario},
          seeds_{seeds},
          options_{options},
          progress_{progress},
          reports_(seeds.last - seeds.first + 1),
          stop_at_{reports_.size()} {}

    SweepReport report() {
        std::vector<std::thread> threads;
        for (unsigned i = 1; i < options_.threads && i < reports_.size(); ++i)
            threads.emplace_back([this] { work(); });
        work();
        for (auto& thread : threads) thread.join();
        return sum();
    }

private:
    void work() {
        for (std::size_t i = next_++; i < reports_.size(); i = next_++) {
            // After a failure only the seeds below it still matter.
            if (i > stop_at_) continue;
            const bool alone = reports_.size() == 1;
            reports_[i] =
                run_once(scenario_, seeds_.first + i, options_,
                         alone ? options_.progress : RunProgress{}, alone ? options_.threads : 1);
            const std::lock_guard lock{mutex_};
            if (!reports_[i].as_expected && !options_.keep_going)
                stop_at_ = std::min(stop_at_.load(), i);
            if (progress_) progress_(++done_, reports_.size());
        }
    }

    SweepReport sum() {
        SweepReport sum;
        sum.seeds = seeds_;
        std::vector<bool> sometimes(scenario_.checks.sometimes.size());
        const std::size_t end = std::min(reports_.size(), stop_at_ + 1);
        for (std::size_t i = 0; i < end; ++i) {
            RunReport& one = reports_[i];
            ++sum.runs;
            sum.hash = end == 1 ? one.hash : std::rotl(sum.hash, 7) * 0x100000001b3ULL ^ one.hash;
            sum.events += one.events;
            sum.simulated += one.simulated;
            sum.wall += one.wall;
            sum.marks.add_all(one.marks);
            sum.coverage.add(one.coverage);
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
    const Progress& progress_;
    std::vector<RunReport> reports_;
    std::atomic<std::size_t> next_{0};
    std::atomic<std::size_t> stop_at_;
    std::mutex mutex_;
    std::uint64_t done_{0};
};

}  // namespace

SweepReport sweep(const Scenario& scenario, SeedRange seeds, const SweepOptions& options,
                  const Progress& progress) {
    SweepOptions chosen = options;
    if (!scenario.releases().empty()) chosen.threads = 1;  // see releases/engine_handle.hpp
    return Sweep{scenario, seeds, chosen, progress}.report();
}

}  // namespace drover::sim
