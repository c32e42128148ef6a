// Every file in scenarios/ ends as it expects. Every input, effect and request type of the two
// engines occurs in one of them, or is listed in unreached.txt with a reason.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"
#include "engine/views/waits/wait_kinds.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"
#include "sim/tools/coverage/boundary_coverage.hpp"
#include "tests/long_form.hpp"

namespace drover::sim {
namespace {

constexpr unsigned seeds_max = 10;

std::set<std::string> scenario_names() {
    std::set<std::string> names;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator{DROVER_SOURCE_DIR "/scenarios"}) {
        if (entry.path().extension() == ".yaml") names.insert(entry.path().stem());
    }
    return names;
}

auto read_named(const std::string& name) {
    const std::string path = find_scenario_file(DROVER_SOURCE_DIR "/scenarios/" + name + ".yaml");
    std::ostringstream text;
    text << std::ifstream{path}.rdbuf();
    return read_scenario(text.str(), path);
}

// A file's case and the test of the coverage share the run with seed 1.
const RunReport& first_run(const std::string& name, const Scenario& scenario) {
    static std::map<std::string, RunReport> reports;
    if (!reports.contains(name)) reports.emplace(name, run(scenario, 1, nullptr));
    return reports.at(name);
}

std::string outcome_of(const RunReport& report) {
    return "seed " + std::to_string(report.seed) + ": " + report.check + ": " + report.message;
}

void expect_each_sometimes(const Scenario& scenario, std::vector<bool> seen) {
    std::uint64_t seed = 1;
    for (std::size_t wanted = 0; wanted < seen.size(); ++wanted) {
        while (!seen[wanted] && seed < seeds_max) {
            const RunReport report = run(scenario, ++seed, nullptr);
            ASSERT_TRUE(report.as_expected) << outcome_of(report);
            for (std::size_t i = 0; i < seen.size(); ++i) seen[i] = seen[i] || report.sometimes[i];
        }
        EXPECT_TRUE(seen[wanted]) << "never seen: " << scenario.checks.sometimes.at(wanted).text;
    }
}

// A change of timing can make a pinned seed miss its race, and the run would then prove nothing.
void expect_race_of_pinned_seed(const Scenario& scenario, const RunReport& report) {
    EXPECT_TRUE(report.as_expected) << outcome_of(report);
    for (std::size_t i = 0; i < report.sometimes.size(); ++i) {
        EXPECT_TRUE(report.sometimes[i])
            << "seed " << report.seed << " misses its race: " << scenario.checks.sometimes[i].text
            << "; force the race with steps, or pin another seed that meets it";
    }
}

using ScenarioFile = testing::TestWithParam<std::string>;

TEST_P(ScenarioFile, ends_as_expected) {
    const auto scenario = read_named(GetParam());
    ASSERT_TRUE(scenario) << scenario.error().message;
    if (scenario->large) return;  // it would run for minutes
    const RunReport& first = first_run(GetParam(), *scenario);
    EXPECT_TRUE(first.as_expected) << outcome_of(first);
    if (scenario->seed) {
        expect_race_of_pinned_seed(*scenario, run(*scenario, *scenario->seed, nullptr));
    } else if (!is_long_form()) {
        // The quick form needs more seeds only where the first one misses a `sometimes`.
        expect_each_sometimes(*scenario, first.sometimes);
    }
    if (!is_long_form()) return;
    const bool takes_seconds = GetParam() == "two-hundred-tasks-restart-in-turns";
    const SweepReport all = sweep(*scenario, {1, takes_seconds ? 2U : seeds_max}, {.threads = 2});
    EXPECT_FALSE(all.failure) << outcome_of(*all.failure);
}

INSTANTIATE_TEST_SUITE_P(Scenarios, ScenarioFile, testing::ValuesIn(scenario_names()),
                         [](const auto& file) {
                             std::string name = file.param;
                             std::ranges::replace(name, '-', '_');
                             return name;
                         });

TEST(ScenarioLint, APinnedSeedNamesItsRace) {
    for (const std::string& name : scenario_names()) {
        const auto scenario = read_named(name);
        if (!scenario || !scenario->seed) continue;
        EXPECT_FALSE(scenario->checks.sometimes.empty())
            << name << " pins a seed, and would still pass if that seed missed its race. Write "
            << "steps that force the race and remove the seed, or name the race under "
            << "check.sometimes, as in \"mark(probe.NAME)\" for a SOMETIMES(\"NAME\") at the fix";
    }
}

TEST(Coverage, EveryKindOfWaitIsEndedByItsRemedy) {
    Marks seen;
    for (const std::string& name : scenario_names()) {
        if (name.starts_with("waits-of-"))
            seen.add_all(first_run(name, read_named(name).value()).marks);
    }
    for (const views::WaitRule& rule : views::wait_rules()) {
        EXPECT_GT(seen.count(std::string{remedy_mark}.append(rule.name)), 0U)
            << rule.name << ": no scenarios/waits/waits-of-*.yaml ends it; add a step end-wait";
    }
}

// A paragraph of the file has a reason, in lines that begin with "#", and then the names.
std::set<std::string> names_with_a_reason() {
    std::ifstream file{DROVER_SOURCE_DIR "/tests/sim/run/unreached.txt"};
    std::set<std::string> names;
    bool has_reason = false;
    for (std::string line; std::getline(file, line);) {
        if (line.empty() || line.starts_with('#')) {
            has_reason = !line.empty();
        } else if (has_reason) {
            names.insert(line);
        }
    }
    return names;
}

TEST(Coverage, EveryInputEffectAndRequestIsReachedOrHasAReason) {
    Coverage seen;
    for (const std::string& name : scenario_names()) {
        const auto scenario = read_named(name);
        if (scenario && !scenario->large) seen.add(first_run(name, *scenario).coverage);
    }
    std::set<std::string> excused = names_with_a_reason();
    for (const auto& [name, is_reached] : reached_in(seen)) {
        const bool is_excused = excused.erase(name) != 0;
        EXPECT_TRUE(is_reached || is_excused)
            << name << ": no scenario reaches it; add one, or a reason to unreached.txt";
        EXPECT_FALSE(is_reached && is_excused)
            << name << ": a scenario reaches it; remove it from unreached.txt";
    }
    for (const std::string& name : excused) ADD_FAILURE() << "there is no " << name;
}

}  // namespace
}  // namespace drover::sim
