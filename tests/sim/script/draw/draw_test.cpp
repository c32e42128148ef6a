// Tests what the swarm of everything draws.
#include <gtest/gtest.h>
#include <set>

#include "sim/run/scenario_file.hpp"
#include "sim/scenario/verbs.hpp"
#include "sim/script/draw/draw.hpp"

namespace drover::sim {
namespace {

Scenario everything() {
    return read_scenario_file(DROVER_SOURCE_DIR "/scenarios/swarm-of-everything.yaml")
        .value()
        .scenario;
}

TEST(Draw, DrawnScenariosAreValid) {
    const Scenario swarm = everything();
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const auto drawn = drawn_scenario(swarm, seed);
        EXPECT_TRUE(drawn) << seed << ": " << drawn.error().message;
    }
}

TEST(Draw, ScenariosOfWaitsAreValid) {
    Scenario swarm = everything();
    swarm.swarm.draw = "waits";
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const auto drawn = drawn_scenario(swarm, seed);
        EXPECT_TRUE(drawn) << seed << ": " << drawn.error().message;
    }
}

TEST(Draw, EveryVerbIsDrawnOrHasAReason) {
    const std::set<std::string_view> excused{
        // Another verb, or the key `for`, does the same.
        "lose", "heal", "release", "add-server", "crash-at",
        // These faults do not end by themselves.
        "pause-evaluations", "resume-evaluations", "reject-jobs", "accept-jobs", "poison-job",
        // These lose acknowledged writes on purpose. swarm-of-disasters.yaml has them.
        "replace-servers", "abandon-cluster",
        // A drawn hold ends by its `for`. swarm-of-moves.yaml has this one.
        "release-cluster",
        // It needs the feature level of a future release.
        "rehearse"};
    const Scenario swarm = everything();
    std::string texts;
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) texts += draw_scenario(swarm, seed);
    for (const VerbForm& verb : verb_forms) {
        const bool is_drawn = texts.find("do: " + std::string{verb.name} + ",") != texts.npos;
        EXPECT_NE(is_drawn, excused.contains(verb.name)) << verb.name;
    }
}

}  // namespace

}  // namespace drover::sim
