// Tests what the swarm of everything draws.
#include <gtest/gtest.h>

#include "sim/run/scenario_file.hpp"
#include "sim/scenario/verb.hpp"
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
    const Scenario swarm = everything();
    std::string texts;
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) texts += draw_scenario(swarm, seed);
    for (const Verb* verb : swarm.verbs) {
        const std::string name{verb->form.name};
        EXPECT_EQ(texts.find("do: " + name + ",") != texts.npos, verb->not_drawn.empty()) << name;
    }
}

}  // namespace

}  // namespace drover::sim
