#include "sim/cli/shared.hpp"

#include <array>
#include <cstdio>
#include <fstream>
#include <iostream>

#include "engine/base/text.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/world/releases/releases.hpp"

namespace drover::sim {
namespace {

// A sweep keeps a report of every run until its end.
constexpr std::uint64_t sweep_max = 100'000;

std::optional<SeedRange> bounded(const SeedRange& range) {
    if (range.last - range.first < sweep_max) return range;
    std::cerr << "sim: seeds " << seed_text(range) << ": no more than " << sweep_max
              << " in one sweep; run it in parts\n";
    return std::nullopt;
}

}  // namespace

void print_warnings(const Scenario& scenario) {
    for (const std::string& warning : scenario.warnings)
        std::cerr << scenario.file << ": warning: " << escaped_for_terminal(warning) << "\n";
}

int exit_code(Class verdict) {
    const auto found = std::ranges::find(exit_codes, std::optional{verdict}, &ExitCode::verdict);
    return found != exit_codes.end() ? found->code : exit_usage;
}

std::string seconds(Duration time) {
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.3fs", static_cast<double>(time.count()) / 1e9);
    return text.data();
}

std::string hex(std::uint64_t hash) {
    std::array<char, 24> text{};
    std::snprintf(text.data(), text.size(), "%016llx", static_cast<unsigned long long>(hash));
    return text.data();
}

std::string seed_text(SeedRange seeds) {
    return std::to_string(seeds.first) +
           (seeds.first == seeds.last ? "" : ".." + std::to_string(seeds.last));
}

std::optional<std::vector<Scenario>> read_all(const std::vector<std::string>& files) {
    std::vector<Scenario> scenarios;
    for (const auto& file : files) {
        auto read = read_scenario_file(file);
        if (!read) {
            std::cerr << read.error().message << "\n";
            return std::nullopt;
        }
        print_warnings(read->scenario);
        scenarios.push_back(std::move(read->scenario));
    }
    return scenarios;
}

bool find_releases(const std::vector<Scenario>& scenarios) {
    for (const auto& scenario : scenarios) {
        for (const auto& release : scenario.releases()) {
            if (const auto found = Releases::all().find(release); !found) {
                std::cerr << scenario.file << ": " << found.error().message << "\n";
                return false;
            }
        }
    }
    return true;
}

std::optional<SeedRange> seeds_for(const Scenario& scenario, const Arguments& arguments) {
    const std::string& text = arguments.seeds.empty() ? arguments.seed : arguments.seeds;
    if (!text.empty()) {
        const auto range =
            arguments.seeds.empty()
                ? parse_count(text).map([](std::uint64_t one) { return SeedRange{one, one}; })
                : parse_seed_range(text);
        if (!range) {
            std::cerr << "sim: " << range.error().message << "\n";
            return std::nullopt;
        }
        return bounded(*range);
    }
    if (scenario.seeds) return bounded(*scenario.seeds);
    const std::uint64_t seed = scenario.seed.value_or(1);
    return SeedRange{seed, seed};
}

void print_failure(const Scenario& scenario, const RunReport& failure) {
    std::cout << "\n" << scenario.file << ": " << word_of(class_words, failure.verdict);
    if (!failure.check.empty()) std::cout << " (" << failure.check << ")";
    std::cout << " at " << seconds(failure.failed_at) << "\n  "
              << escaped_for_terminal(failure.message, Lines::keep) << "\n";
    if (scenario.expect.verdict != Class::pass) {
        std::cout << "  expected: fail(class=" << word_of(class_words, scenario.expect.verdict)
                  << (scenario.expect.check.empty() ? "" : "; check=" + scenario.expect.check)
                  << ")\n";
    }
    if (!failure.drawn.empty()) std::cout << failure.drawn;
    std::cout << "replay: sim run " << scenario.file << " --seed " << failure.seed << "\n";
}

Progress progress_reporter(const std::string& name) {
    return [name, pace = std::make_shared<Pace>()](std::uint64_t done, std::uint64_t all) {
        if (pace->is_due()) std::cerr << name << ": " << done << " of " << all << " runs\n";
    };
}

std::optional<OneRun> read_one_run(const Arguments& arguments, RegionsSeen seen) {
    auto file = read_scenario_file(arguments.files.front());
    if (!file) {
        std::cerr << file.error().message << "\n";
        return std::nullopt;
    }
    const auto seeds = seeds_for(file->scenario, arguments);
    if (!seeds || !find_releases({file->scenario})) return std::nullopt;
    print_warnings(file->scenario);
    if (!file->scenario.swarm.draw.empty()) file = drawn_scenario(file->scenario, seeds->first);
    if (!file) {
        std::cerr << file.error().message << "\n";
        return std::nullopt;
    }
    if (file->scenario.regions && seen == RegionsSeen::first) {
        std::cerr << "sim: this command sees only the first region, "
                  << file->scenario.cluster.region << "\n";
    }
    return OneRun{std::move(*file), seeds->first};
}

bool write_output(const Arguments& arguments, std::string_view text) {
    if (arguments.output.empty()) return static_cast<bool>(std::cout << text << std::flush);
    return write_file(arguments.output, text);
}

std::optional<Backup> read_backup_argument(const Arguments& arguments) {
    auto bytes = read_snapshot_bytes(arguments.files.front());
    if (bytes && io::is_nomad_snapshot(*bytes))
        bytes = io::read_nomad_snapshot(*bytes, nullptr, std::cerr)
                    .map(&migration::ImportedCluster::file);
    auto backup = bytes.and_then(parse_backup);
    if (backup) return std::move(*backup);
    usage_error("snapshot " + arguments.files.front() + ": " + backup.error().message);
    return std::nullopt;
}

int usage_error(const std::string& message) {
    std::cerr << "sim: " << escaped_for_terminal(message, Lines::keep) << "\n";
    return exit_usage;
}

bool write_file(const std::string& file, std::string_view text) {
    std::ofstream out{file, std::ios::binary};
    if (out << text << std::flush) return true;
    usage_error(file + ": cannot be written; check the path and its permissions");
    return false;
}

}  // namespace drover::sim
