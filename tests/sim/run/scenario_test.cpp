// The simulator as a whole: a run is a function of its seed, and bugs that are put into consensus
// on purpose are found.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"
#include "tests/long_form.hpp"

namespace drover::sim {
namespace {

namespace fs = std::filesystem;

Scenario load(const fs::path& file) {
    std::ifstream in{find_scenario_file(file)};
    std::ostringstream text;
    text << in.rdbuf();
    auto scenario = read_scenario(text.str(), file.string());
    EXPECT_TRUE(scenario) << (scenario ? "" : scenario.error().message);
    return scenario ? *scenario : Scenario{};
}

Scenario named(const char* name) {
    return load(fs::path{DROVER_SOURCE_DIR} / "scenarios" / (std::string{name} + ".yaml"));
}

TEST(Scenarios, a_run_is_a_function_of_its_seed) {
    const Scenario scenario = named("leader-crash-keeps-what-was-acknowledged");
    const RunReport first = run(scenario, 7, nullptr);
    const RunReport again = run(scenario, 7, nullptr);
    const RunReport other = run(scenario, 8, nullptr);
    std::ostringstream trace;
    EXPECT_EQ(run(scenario, 7, &trace).hash, first.hash) << "somebody reads along";
    EXPECT_EQ(first.hash, again.hash);
    EXPECT_EQ(first.events, again.events);
    EXPECT_NE(first.hash, other.hash);
}

TEST(Scenarios, the_number_of_threads_changes_nothing) {
    const Scenario scenario = named("swarm");
    const unsigned seeds = quick_or_long(2U, 6U);
    EXPECT_EQ(sweep(scenario, {1, seeds}, {.threads = 1}).hash,
              sweep(scenario, {1, seeds}, {.threads = 3}).hash);
}

// Where steps take time, threads compute them while the world goes on.
TEST(Scenarios, the_number_of_threads_changes_nothing_within_a_run) {
    Scenario scenario = named("swarm");
    scenario.world.step = std::chrono::milliseconds{1};
    for (std::uint64_t seed = 1; seed <= quick_or_long(1U, 4U); ++seed) {
        const RunReport alone = run(scenario, seed, nullptr);
        const RunReport helped = run(scenario, seed, nullptr, {}, 4);
        EXPECT_EQ(alone.hash, helped.hash);
        EXPECT_TRUE(helped.as_expected) << helped.check << ": " << helped.message;
    }
}

// The tester is tested: each of these bugs breaks a promise of consensus, and must turn a run red.
// Whether the cluster comes to rest is not the question here.
void expect_found(Scenario scenario, const char* bug, std::uint64_t seeds) {
    scenario.swarm.unlimited = true;
    const SweepReport report = sweep(scenario, {1, seeds}, {.threads = 2});
    ASSERT_TRUE(report.failure) << bug << " was not found in " << seeds << " seeds";
    EXPECT_EQ(report.failure->verdict, Class::safety) << bug << ": " << report.failure->message;
}

// A small group with slow disks loses the most.
TEST(Sabotage, acknowledging_before_the_write_is_found) {
    Scenario scenario = named("swarm");
    scenario.sabotage.acknowledge_early = true;
    scenario.cluster.servers = 3;
    scenario.cluster.knobs.tick = std::chrono::milliseconds{20};
    scenario.world.disk.fsync = {Distribution::Kind::uniform,
                                 std::chrono::milliseconds{5},
                                 std::chrono::milliseconds{60},
                                 {}};
    expect_found(std::move(scenario), "acknowledging before the write", 1000);
}

// It takes four leaders in a certain order, which random faults seldom bring about.
TEST(Sabotage, counting_entries_of_older_terms_as_committed_is_found) {
    Scenario scenario = named("what-an-old-leader-left-is-not-counted");
    scenario.sabotage.commit_old_term = true;
    expect_found(std::move(scenario), "counting an entry of an older term", 200);
}

// What waits during a pause is told in the order in which it came, also when the pause is extended
// meanwhile: the writes of a slow disk are completed in their order, or consensus stops the server.
TEST(Pause, that_is_extended_does_not_turn_around_what_waits_for_its_end) {
    const auto scenario = read_scenario(
        "format: sim/1\nname: stalled\n"
        "cluster: {servers: 3, knobs: {election_timeout: 2s}}\n"
        "world: {disk: {default: {fsync: 60ms}}}\n"
        "load:\n  - client: {kind: cas-register, count: 8, keys: 8, rate: 80/s}\n"
        "timeline:\n"
        "  - {id: stall, at: 9s, do: pause, target: leader, for: 150ms}\n"
        "  - {id: longer, after: stall + 100ms, do: pause, target: leader, for: 300ms}\n"
        "phases:\n  - {name: chaos, for: 12s}\n  - {name: liveness, converge: 30s}\n",
        "stalled.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        const RunReport report = run(*scenario, seed, nullptr);
        EXPECT_EQ(report.verdict, Class::pass) << seed << ": " << report.message;
    }
}

TEST(Report, says_why_a_job_that_was_waited_for_has_no_place) {
    const auto scenario = read_scenario(
        "format: sim/1\nname: full\ncluster: {nodes: [{count: 2, cpu: 2}]}\n"
        "load: [{job: {id: db, count: 3, cpu: 1500, at: 3s}}]\n"
        "phases: [{name: chaos, for: 5s}]\n"
        "check: {eventually: ['alloc.running(db) == 3 within 5s of liveness']}\n",
        "full.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    const RunReport report = run(*scenario, 1, nullptr);
    EXPECT_EQ(report.check, "eventually");
    EXPECT_TRUE(report.message.contains("needs 1500 MHz of CPU; the freest node has 500 MHz"))
        << report.message;
}

TEST(Vacuous, a_fault_that_never_happens_fails_the_run) {
    auto scenario = read_scenario(
        "format: sim/1\nname: never\ncluster: {servers: 3}\n"
        "timeline:\n  - {id: t1, when: \"servers.up == 9\", do: crash, target: leader}\n"
        "phases:\n  - {name: chaos, for: 5s}\n  - {name: liveness, converge: 30s}\n",
        "never.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    const RunReport report = run(*scenario, 1, nullptr);
    EXPECT_EQ(report.verdict, Class::vacuous) << report.message;
    EXPECT_NE(report.message.find("t1"), std::string::npos);
}

}  // namespace
}  // namespace drover::sim
