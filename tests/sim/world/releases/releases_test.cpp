// Tests loaded engines in the simulator: the current engine, loaded as if it were another release,
// and every release that `make engine RELEASE=...` has put into the build tree.
#include "sim/world/releases/releases.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "engine/state/features.hpp"
#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "tests/long_form.hpp"
#include "tests/sim/world/releases/sanitized.hpp"

namespace drover::sim {
namespace {

namespace fs = std::filesystem;

// A fake release number for the current engine's library. Under its real number, the simulator
// would use the linked engine and not load the library.
const std::string todays = "99.0.0";

std::vector<std::string> releases() {
    Releases::all().add(todays, DROVER_ENGINE_LIBRARY);
    Releases::all().search_in({DROVER_BUILT_RELEASES});
    std::vector<std::string> found{todays};
    std::error_code none;
    for (const auto& one : fs::directory_iterator{DROVER_BUILT_RELEASES, none}) {
        if (fs::exists(one.path() / "libdrover_engine.so")) found.push_back(one.path().filename());
    }
    std::sort(found.begin() + 1, found.end());
    return found;
}

class OtherReleases : public testing::TestWithParam<std::string> {
protected:
    void SetUp() override {
        if (sanitized) GTEST_SKIP() << "a sanitizer's runtime cannot be loaded a second time";
    }

    // Replaces every RELEASE in `text` with the release under test, and runs the scenario.
    static void expect_pass(std::string text, std::uint64_t seeds) {
        const std::string word = "RELEASE";
        for (std::size_t at = 0; (at = text.find(word, at)) != text.npos;)
            text.replace(at, word.size(), GetParam());
        const auto scenario =
            read_scenario("format: sim/1\nname: releases\n" + text, "releases.yaml");
        ASSERT_TRUE(scenario) << scenario.error().message;
        for (std::uint64_t seed = 1; seed <= quick_or_long<std::uint64_t>(1, seeds); ++seed) {
            const RunReport report = run(*scenario, seed, nullptr);
            ASSERT_TRUE(report.as_expected)
                << "seed " << seed << ", " << report.check << " at "
                << report.failed_at.count() / 1'000'000 << " ms: " << report.message;
        }
    }
};

TEST_P(OtherReleases, run_in_one_cluster_with_current_servers_and_agents) {
    expect_pass(R"(
cluster:
  servers: {count: 3, release: RELEASE}
  nodes: [{count: 2, release: RELEASE}, {count: 2}]
  knobs: {snapshot_entries: 60, trailing_entries: 10}
load:
  - job: {id: web, count: 4, at: 1s, every: 9s}
  - client: {kind: cas-register, count: 2, keys: 2}
timeline:
  - {id: first, at: 2s, do: upgrade, target: server(1), release: HEAD}
  - {id: third, at: 5s, do: upgrade, target: server(3), release: HEAD}
  - {id: crash, at: 20s, do: crash, target: leader, restart: 3s}
  - {id: lag, at: 30s, do: crash, target: server(2), restart: 12s}
check:
  eventually: ["alloc.running(web) == 4"]
)",
                4);
}

TEST_P(OtherReleases, upgrade_and_roll_back_under_load) {
    expect_pass(R"(
cluster:
  servers: {count: 3, release: RELEASE}
  nodes: [{count: 3, release: RELEASE}]
load:
  - job: {id: web, count: 3, at: 1s, every: 8s}
  - job: {id: work, type: batch, count: 2, at: 2s, every: 11s}
  - client: {kind: cas-register, count: 2, keys: 2}
timeline:
  - {id: up, at: 8s, do: upgrade, target: server(all), release: HEAD, gap: 5s}
  - {id: agents, at: 12s, do: upgrade, target: node(all), release: HEAD, gap: 4s}
  - {id: down, at: 30s, do: downgrade, target: server(all), release: RELEASE, gap: 5s}
  - {id: agents-back, at: 34s, do: downgrade, target: node(all), release: RELEASE, gap: 4s}
  - {id: again, at: 48s, do: upgrade, target: server(all), release: HEAD, gap: 3s}
check:
  eventually: ["alloc.running(web) == 3"]
)",
                4);
}

TEST_P(OtherReleases, may_apply_an_entry_in_the_step_that_writes_it) {
    expect_pass(R"(
cluster:
  servers: {release: RELEASE}
  nodes: []
  knobs: {early_apply: true}
phases: [{name: chaos, for: 5s}]
)",
                1);
}

// The swarm draws only what the previous release offers.
TEST(PreviousOfOtherReleases, is_drawn_by_the_swarm_of_everything) {
    const std::string previous{state::find_feature_level(state::newest_level - 1)->release};
    if (sanitized || std::ranges::count(releases(), previous) == 0)
        GTEST_SKIP() << "it needs `make engine RELEASE=" << previous << "`, and no sanitizer";
    const auto scenario = read_scenario(
        "format: sim/1\nname: previous\nbudget: {sim: 2h}\nswarm: {draw: everything, releases: [" +
            previous + "]}",
        "previous.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    std::uint64_t older_entries = 0;
    for (std::uint64_t seed = 1; seed <= quick_or_long<std::uint64_t>(6, 60); ++seed) {
        const RunReport report = run(*scenario, seed, nullptr);
        ASSERT_TRUE(report.as_expected) << "seed " << seed << ": " << report.message;
        older_entries +=
            report.coverage.checks.share(omission_named("entries-of-releases")).omitted;
    }
    EXPECT_GT(older_entries, 0U);
}

INSTANTIATE_TEST_SUITE_P(TodaysAndBuilt, OtherReleases, testing::ValuesIn(releases()),
                         [](const testing::TestParamInfo<std::string>& release) {
                             std::string name = "release_" + release.param;
                             std::replace(name.begin(), name.end(), '.', '_');
                             return name;
                         });

TEST(Releases, a_missing_engine_is_reported_with_a_remedy) {
    const auto missing = Releases::all().find("0.0.9");
    ASSERT_FALSE(missing);
    EXPECT_TRUE(missing.error().message.contains("make engine RELEASE=0.0.9"));
}

TEST(Releases, each_release_has_its_highest_feature_level) {
    EXPECT_EQ(level_of_release("0.1.0"), 1);
    EXPECT_EQ(level_of_release("0.2.7"), 2);
    EXPECT_EQ(level_of_release("0.3.0"), 3);
    EXPECT_EQ(level_of_release("0.4.0"), 4);
    EXPECT_EQ(level_of_release("0.5.0"), 5);
    EXPECT_EQ(level_of_release("10.0.0"), 6);
}

}  // namespace
}  // namespace drover::sim
