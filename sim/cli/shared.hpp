// The input handling and the output that several subcommands of `sim` share. A function that fails
// prints the reason to standard error.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "sim/cli/arguments.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/import/imported_state.hpp"

namespace drover::sim {

[[nodiscard]] int exit_code(Class verdict);
[[nodiscard]] std::string seconds(Duration time);
[[nodiscard]] std::string hex(std::uint64_t hash);
[[nodiscard]] std::string seed_text(SeedRange seeds);

void print_warnings(const Scenario& scenario);
[[nodiscard]] std::optional<std::vector<Scenario>> read_all(const std::vector<std::string>& files);
// Returns false if the engine of a release that the scenarios name is missing.
[[nodiscard]] bool find_releases(const std::vector<Scenario>& scenarios);
// The command line takes precedence over the file. The default is seed 1.
[[nodiscard]] std::optional<SeedRange> seeds_for(const Scenario& scenario,
                                                 const Arguments& arguments);

struct OneRun {
    ScenarioFile file;  // if the file draws its scenario, this is the drawn one
    std::uint64_t seed{};
};
enum class RegionsSeen : std::uint8_t { first, all };
// Reads the FILE and --seed of a subcommand that works on a single run.
[[nodiscard]] std::optional<OneRun> read_one_run(const Arguments& arguments,
                                                 RegionsSeen seen = RegionsSeen::first);
// Reads the FILE of a subcommand that works on a snapshot.
[[nodiscard]] std::optional<Backup> read_backup_argument(const Arguments& arguments);
// Prints the message, and returns exit_usage.
int usage_error(const std::string& message);
[[nodiscard]] bool write_file(const std::string& file, std::string_view text);
// Writes to the file of -o, or to standard output.
[[nodiscard]] bool write_output(const Arguments& arguments, std::string_view text);

void print_failure(const Scenario& scenario, const RunReport& failure);
[[nodiscard]] Progress progress_reporter(const std::string& name);

// Whether it is time for another line about how far a command has come.
class Pace {
public:
    bool is_due() {
        const auto now = std::chrono::steady_clock::now();
        if (now - last_ < std::chrono::seconds{5}) return false;
        last_ = now;
        return true;
    }

private:
    std::chrono::steady_clock::time_point last_ = std::chrono::steady_clock::now();
};

}  // namespace drover::sim
