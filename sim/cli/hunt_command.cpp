// Implements `sim hunt`. Each candidate runs in a child process, so that the hunt survives an
// engine that crashes or hangs.
#include <csignal>
#include <ctime>
#include <iostream>
#include <map>

#include "engine/base/text.hpp"
#include "sim/cli/child_process.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/hunt_report.hpp"
#include "sim/cli/shrinking.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/coverage/check_coverage.hpp"
#include "sim/tools/hunt/corpus_folder.hpp"
#include "sim/tools/hunt/search.hpp"
#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;
using HuntClock = std::chrono::steady_clock;

// A run may take this long, or ten times as long as the slowest run of its own file.
constexpr Duration run_time_min = 30s;
// A run checks its budget between events. An event that takes this much longer is a hang.
constexpr Duration hang_time = 30s;

struct HuntLimits {
    Duration wall = Duration::max(), cpu = Duration::max(), shrink = 1min;
};

volatile std::sig_atomic_t is_interrupted = 0;

// The second signal ends the process.
extern "C" void interrupt_hunt(int signal) {
    is_interrupted = 1;
    std::signal(signal, SIG_DFL);
}

// Runs in the child. An empty text means that the candidate is invalid.
std::string run_candidate(const Search& search, const Candidate& candidate, Duration limit) {
    auto file = search.read(candidate.source, candidate.scenario);
    if (!file) return {};
    Scenario& scenario = file->scenario;
    scenario.budget.wall = limit;
    const CoveredRun covered = run_with_features(scenario, scenario.seed.value());
    // A drawn step may ask what a real job does not allow, such as more writers for its volume.
    if (candidate.origin == Candidate::Origin::mutation && covered.report.check == "workload")
        return {};
    return outcome_text(covered.report) + '\0' + omissions_line(covered.report.coverage.checks) +
           features_text(covered.features);
}

// The folder for failures is created only with the first one, which may come after hours.
Result<void> check_folder(const std::string& flag, const std::string& name) {
    namespace fs = std::filesystem;
    if (name.empty()) return fail(Errc::invalid_argument, flag + ": name a directory");
    std::error_code error;
    fs::path existing = fs::absolute(name, error);
    while (existing.has_relative_path() && !fs::exists(existing, error))
        existing = existing.parent_path();
    if (fs::is_directory(existing, error)) return {};
    return fail(Errc::invalid_argument,
                flag + ": " + existing.string() + " is a file; name a directory");
}

class Hunt {
public:
    Hunt(const Arguments& arguments, const std::vector<ScenarioFile>& sources, HuntLimits limits,
         std::uint64_t seed)
        : arguments_{arguments},
          sources_{sources},
          limits_{limits},
          search_{sources, seed},
          slowest_(sources.size()) {
        report_.seed = seed;
    }

    int run() {
        const Result<void> done = resume().and_then([&] { return search(); });
        if (!done) return usage_error(done.error().message);
        update_times();
        name_gaps();
        arguments_.json ? print_hunt_json(report_, search_.corpus())
                        : print_hunt_text(report_, search_.corpus(), arguments_.verbose);
        return exit_code(report_.verdict());
    }

private:
    Result<void> resume() {
        if (auto usable = check_folder("-o", arguments_.hunt.failures); !usable) return usable;
        if (auto usable = check_folder("--corpus", arguments_.hunt.corpus); !usable) return usable;
        std::vector<std::string> warnings;
        for (std::size_t source = 0; source < sources_.size(); ++source) {
            const CorpusFolder& folder =
                folders_.emplace_back(arguments_.hunt.corpus, sources_[source]);
            if (const auto made = folder.create(); !made)
                return fail(Errc::invalid_argument, "--corpus: " + made.error().message);
            for (CorpusEntry& entry : folder.load(warnings)) {
                entry.source = source;
                erase_removed(search_.resume(std::move(entry)));
            }
        }
        for (const std::string& warning : warnings)
            std::cerr << "sim: " << escaped_for_terminal(warning) << "\n";
        report_.resumed = search_.corpus().entries().size();
        std::cerr << "hunt: seed " << report_.seed << " starts with " << report_.resumed
                  << " scenarios from " << escaped_for_terminal(arguments_.hunt.corpus) << "\n";
        return {};
    }

    Result<void> search() {
        ChildProcesses children;
        std::map<std::uint64_t, Candidate> running;
        Pace pace;
        for (std::uint64_t started = 0; goes_on();) {
            if (children.size() < arguments_.threads &&
                (arguments_.most == 0 || started < arguments_.most)) {
                const Candidate& next = running[++started] = search_.next();
                const Duration limit = run_limit(next.source);
                children.start(started, limit + hang_time,
                               [&] { return run_candidate(search_, next, limit); });
                continue;
            }
            if (children.size() == 0) break;
            const auto ended = children.wait(200ms);
            if (ended && is_interrupted == 0) {
                if (auto taken = take(running.extract(ended->tag).mapped(), *ended); !taken)
                    return taken;
            }
            if (pace.is_due()) print_hunt_progress(report_, search_.corpus());
        }
        return {};
    }

    void update_times() {
        report_.wall = HuntClock::now() - began_;
        const std::chrono::duration<double> own{static_cast<double>(std::clock()) / CLOCKS_PER_SEC};
        report_.cpu = cpu_of_runs_ + std::chrono::duration_cast<Duration>(own);
    }

    bool goes_on() {
        update_times();
        return is_interrupted == 0 && report_.wall < limits_.wall && report_.cpu < limits_.cpu &&
               report_.failures.size() < arguments_.hunt.failures_max;
    }

    [[nodiscard]] Duration run_limit(std::size_t source) const {
        const Scenario& scenario = sources_[source].scenario;
        if (scenario.swarm.draw.empty() && slowest_[source] == Duration{})
            return scenario.budget.wall;
        return std::min(scenario.budget.wall, std::max(run_time_min, 10 * slowest_[source]));
    }

    Result<void> take(const Candidate& candidate, const ChildProcesses::Ended& ended) {
        cpu_of_runs_ += ended.cpu;
        const std::size_t end = ended.output ? ended.output->rfind('\0') : 0;
        if (end == std::string::npos) {
            ++report_.invalid;
            return keep(candidate, ended.cpu, {});
        }
        const Outcome outcome = ended.output ? parse_outcome(ended.output->substr(0, end))
                                             : outcome_of_death(ended.output.error());
        if (candidate.origin == Candidate::Origin::seed &&
            sources_[candidate.source].scenario.swarm.draw.empty())
            slowest_[candidate.source] = std::max(slowest_[candidate.source], ended.cpu);
        // A child whose time has run out on a busy machine has not shown a hang.
        if (outcome.check == "wall" && (ended.output || ended.cpu < hang_time / 2)) {
            ++report_.cut_off;
            return keep(candidate, ended.cpu, {});
        }
        ++report_.runs;
        report_.mutations += candidate.origin == Candidate::Origin::mutation ? 1 : 0;
        report_.replays += candidate.origin == Candidate::Origin::replay ? 1 : 0;
        // One run need not show all that its file asks for.
        if (outcome.verdict == Class::pass || outcome.verdict == Class::vacuous) {
            const std::size_t line_end = ended.output->find('\n', end);
            add_omissions(report_.checks, ended.output->substr(end + 1, line_end - end));
            return keep(candidate, ended.cpu, parse_features(ended.output->substr(line_end + 1)));
        }
        return keep(candidate, ended.cpu, {}).and_then([&] {
            return note_failure(candidate, outcome);
        });
    }

    Result<void> keep(const Candidate& candidate, Duration cost, Features features) {
        const Corpus::Change change = search_.record(candidate, cost, std::move(features));
        report_.new_features += change.new_features;
        erase_removed(change);
        if (!change.is_kept) return {};
        return folders_[candidate.source].save(
            search_.corpus().entries().at(id_of(candidate.scenario)));
    }

    void erase_removed(const Corpus::Change& change) const {
        for (const CorpusEntry& entry : change.removed) folders_[entry.source].erase(entry);
    }

    // The whole scenario is written first, so that it is there if the shrinking is interrupted.
    Result<void> note_failure(const Candidate& candidate, const Outcome& outcome) {
        for (HuntFailure& known : report_.failures) {
            if (!known.outcome.is_like(outcome)) continue;
            ++known.times;
            return {};
        }
        update_times();
        const Scenario& source = sources_[candidate.source].scenario;
        const std::string kind = outcome.check.empty()
                                     ? std::string{word_of(class_words, outcome.verdict)}
                                     : outcome.check;
        const auto file =
            std::filesystem::path{arguments_.hunt.failures} /
            (file_stem(source) + "-" + kind + "-" + id_text(id_of(candidate.scenario)) + ".yaml");
        HuntFailure& failure = report_.failures.emplace_back(
            HuntFailure{outcome, source.file, file.string(), "", report_.runs, report_.cpu});
        if (!arguments_.json) print_hunt_failure(failure);
        if (auto written = write_failure(failure, candidate.scenario, outcome); !written)
            return written;
        const auto whole = search_.read(candidate.source, candidate.scenario);
        if (limits_.shrink == Duration{} || !whole) return {};
        const auto began = HuntClock::now();
        const Shrunk best = shrink_isolated(
            {*whole, whole->scenario.seed.value()}, outcome, run_limit(candidate.source),
            [&] { return is_interrupted == 0 && HuntClock::now() - began < limits_.shrink; });
        return write_failure(failure, best.scenario, best.outcome);
    }

    static Result<void> write_failure(HuntFailure& failure, const Document& scenario,
                                      const Outcome& outcome) {
        failure.size = size_text(scenario);
        std::error_code ignored;  // the write reports it
        std::filesystem::create_directories(std::filesystem::path{failure.file}.parent_path(),
                                            ignored);
        return write_whole_file(
            failure.file,
            failure_comment(outcome) + text_for_file(scenario, failure.source, failure.file));
    }

    void name_gaps() {
        std::size_t never_run = 0;
        for (std::size_t source = 0; source < sources_.size(); ++source) {
            const Scenario& scenario = sources_[source].scenario;
            if (scenario.swarm.draw.empty() && slowest_[source] == Duration{}) ++never_run;
        }
        if (never_run > 0 && report_.runs > 0 && report_.failures.empty())
            report_.gaps.push_back(std::to_string(never_run) +
                                   " of the files did not run; raise the limit");
        const auto has_conditions = [](const ScenarioFile& file) {
            const Checks& checks = file.scenario.checks;
            return !checks.always.empty() || !checks.eventually.empty() || checks.imported_tasks;
        };
        if (report_.mutations > 0 && std::ranges::any_of(sources_, has_conditions))
            report_.gaps.push_back("a file's own conditions in the " +
                                   std::to_string(report_.mutations) +
                                   " mutated runs, whose further faults may rightly break them");
    }

    const Arguments& arguments_;
    const std::vector<ScenarioFile>& sources_;
    HuntLimits limits_;
    Search search_;
    std::vector<CorpusFolder> folders_;
    std::vector<Duration> slowest_;  // by source, among its runs as it is written
    HuntReport report_;
    HuntClock::time_point began_ = HuntClock::now();
    Duration cpu_of_runs_{};
};

Result<HuntLimits> read_hunt_limits(const Arguments& arguments) {
    HuntLimits limits;
    if (arguments.hunt.cpu.empty() && arguments.most == 0) limits.wall = 10min;
    for (const auto& [flag, text, limit] :
         {std::tuple{"--for", arguments.hunt.time, &limits.wall},
          std::tuple{"--cpu", arguments.hunt.cpu, &limits.cpu},
          std::tuple{"--shrink", arguments.limit, &limits.shrink}}) {
        if (text.empty()) continue;
        const auto time = sim::parse_duration(text);
        if (!time) return fail(Errc::invalid_argument, flag + (": " + time.error().message));
        if (*time == Duration{} && limit != &limits.shrink)
            return fail(Errc::invalid_argument,
                        flag + (" " + text) + ": no run would start; write a time such as 10m");
        *limit = *time;
    }
    return limits;
}

// Returns why the hunt leaves a file out, or nothing.
const char* reason_to_skip(const ScenarioFile& file, const std::vector<ScenarioFile>& earlier,
                           bool is_alone) {
    if (file.scenario.expect.verdict != Class::pass) return "it is expected to fail";
    if (file.scenario.large && !is_alone) return "large: hunt it alone";
    const bool is_repeated = std::ranges::count(earlier, file.text, &ScenarioFile::text) > 0;
    return is_repeated ? "an earlier file has the same text" : nullptr;
}

}  // namespace

int hunt_command(const Arguments& arguments) {
    const auto limits = read_hunt_limits(arguments);
    if (!limits) return usage_error(limits.error().message);
    const auto by_clock = std::chrono::system_clock::now().time_since_epoch() / 1us % 1'000'000'000;
    const auto seed =
        parse_count(arguments.seed.empty() ? std::to_string(by_clock) : arguments.seed);
    if (!seed) return usage_error("--seed: " + seed.error().message);
    std::vector<ScenarioFile> sources;
    for (const std::string& name : arguments.files) {
        auto file = read_scenario_file(name);
        if (!file) {
            std::cerr << file.error().message << "\n";
            if (name.ends_with(".snap") || name.ends_with(".state"))
                std::cerr
                    << "sim: a hunt takes the scenario that `sim import SNAPSHOT -o FILE` writes\n";
            return exit_usage;
        }
        print_warnings(file->scenario);
        if (const char* const reason =
                reason_to_skip(*file, sources, arguments.files.size() == 1)) {
            std::cerr << "skip " << escaped_for_terminal(name) << " (" << reason << ")\n";
        } else if (find_releases({file->scenario})) {
            sources.push_back(std::move(*file));
        } else {
            return exit_usage;
        }
    }
    if (sources.empty())
        return usage_error("no file is left to hunt with; name one that is expected to pass");
    std::signal(SIGINT, interrupt_hunt);
    std::signal(SIGTERM, interrupt_hunt);
    return Hunt{arguments, sources, *limits, *seed}.run();
}

}  // namespace drover::sim
