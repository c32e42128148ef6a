// Folders of allocations that an agent has forgotten: it was killed before they were gone.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/e2e/harness/lone_server.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

// How often the agent has started and registered its node, by its log.
int registrations(const Machine& machine) {
    std::ifstream log{machine.log()};
    int count = 0;
    for (std::string line; std::getline(log, line);) {
        if (line.find("node registered") != std::string::npos) ++count;
    }
    return count;
}

TEST(ForgottenDirectory, GoesWhenTheAgentStartsAgain) {
    LoneServer agent{"}\nclient {\n  enabled = true\n"};
    Machine& machine = agent.machine();
    const fs::path allocations = machine.directory() / "data" / "alloc";
    const fs::path forgotten = allocations / "11111111-2222-3333-4444-555555555555";
    ASSERT_TRUE(eventually([&] { return registrations(machine) == 1; }));
    machine.kill();
    fs::create_directories(forgotten / "alloc" / "data");
    fs::create_directories(allocations / "not-an-allocation");
    machine.start();
    EXPECT_TRUE(eventually([&] { return !fs::exists(forgotten); }));
    EXPECT_TRUE(fs::exists(allocations / "not-an-allocation"));

    // Without the agent's state nobody knows whose they are.
    ASSERT_TRUE(eventually([&] { return registrations(machine) == 2; }));
    machine.kill();
    fs::create_directories(forgotten);
    fs::remove_all(machine.directory() / "data" / "client" / "state");
    machine.start();
    ASSERT_TRUE(eventually([&] { return registrations(machine) == 3; }));
    EXPECT_TRUE(fs::exists(forgotten));
}

}  // namespace
}  // namespace drover::agent::cluster
