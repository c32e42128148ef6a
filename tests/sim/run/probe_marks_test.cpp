// Tests conditions that name a SOMETIMES probe.
#include <gtest/gtest.h>

#include <string>

#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"

namespace drover::sim {
namespace {

constexpr const char* scale_down = "timeline: [{at: 5s, do: scale-job, job: web, count: 1}]\n";
constexpr const char* sees_scale_down =
    "check: {sometimes: 'mark(probe.scheduler.group_scaled_down)'}\n";

auto read_probed(const std::string& keys) {
    return read_scenario(
        "format: sim/1\nname: probed\ncluster: {servers: 1, nodes: [{count: 1}]}\n"
        "load: [{job: {id: web, count: 2}}]\nphases: [{name: chaos, for: 10s}]\n" +
            keys,
        "probed.yaml");
}

bool passes_probed(const std::string& keys, SeedRange seeds, unsigned threads = 1) {
    return !sweep(read_probed(keys).value(), seeds, {.threads = threads}).failure;
}

TEST(ProbeMark, CountsOnlyWhatItsOwnRunReaches) {
    EXPECT_TRUE(passes_probed(std::string{scale_down} + sees_scale_down, {1, 1}));
    EXPECT_FALSE(passes_probed(sees_scale_down, {1, 1}));
}

TEST(ProbeMark, IsSeenInStepsThatOtherThreadsCouldCompute) {
    const std::string keys = std::string{"world: {step: 1ms}\n"} + scale_down + sees_scale_down;
    EXPECT_TRUE(passes_probed(keys, {1, 1}, 4));
}

TEST(ProbeMark, IsDemandedOnlyOfSweepsWithThePinnedSeed) {
    const std::string keys = std::string{"seed: 3\n"} + sees_scale_down;
    EXPECT_TRUE(passes_probed(keys, {1, 2}));
    EXPECT_FALSE(passes_probed(keys, {2, 3}));
    EXPECT_TRUE(passes_probed(keys, {4, 4}));
}

TEST(ProbeMark, IsRefusedIfMisspeltOrOutsideSometimes) {
    const auto expect_refused = [](const std::string& keys, const std::string& words) {
        const auto scenario = read_probed(keys);
        ASSERT_FALSE(scenario) << keys;
        EXPECT_TRUE(scenario.error().message.contains(words)) << scenario.error().message;
    };
    expect_refused("check: {sometimes: 'mark(probe.raft.leader_lsot)'}",
                   "did you mean \"probe.raft.leader_lost\"?");
    expect_refused("check: {always: '!mark(probe.raft.leader_lost)'}", "check.sometimes");
    expect_refused("timeline: [{when: 'count(probe.raft.leader_lost) > 1', do: heal}]",
                   "check.sometimes");
}

}  // namespace
}  // namespace drover::sim
