// Every input, effect and request type of the two engines occurs in some scenario, or is listed in
// unreached.txt with a reason.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <variant>

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"
#include "sim/coverage/boundary_coverage.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader/scenario_reader.hpp"

namespace drover::sim {
namespace {

Coverage coverage_of_all_scenarios() {
    Coverage seen;
    for (const auto& entry : std::filesystem::directory_iterator{DROVER_SOURCE_DIR "/scenarios"}) {
        if (entry.path().extension() != ".yaml") continue;
        std::ostringstream text;
        text << std::ifstream{entry.path()}.rdbuf();
        const Scenario scenario = read_scenario(text.str(), entry.path().string()).value();
        if (!scenario.large) seen.add(run(scenario, 1, nullptr).coverage);
    }
    return seen;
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
#ifdef __SANITIZE_ADDRESS__
    GTEST_SKIP() << "another test has run these scenarios under the sanitizers";
#endif
    std::set<std::string> excused = names_with_a_reason();
    for (const auto& [name, is_reached] : reached_in(coverage_of_all_scenarios())) {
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
