// Tests the cleanup of allocation directories left behind by an agent that was killed before it
// deleted them.
#include <gtest/gtest.h>

#include "tests/e2e/harness/test_agent.hpp"
#include "tests/e2e/harness/texts.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

// A node may register again while it runs.
std::size_t registrations(const Machine& machine) {
    return occurrences(machine.logged(), "node registered");
}

bool start_and_register(Machine& machine) {
    const std::size_t before = registrations(machine);
    machine.start();
    return eventually([&] { return registrations(machine) > before; });
}

TEST(ForgottenDirectory, IsRemovedWhenTheAgentRestarts) {
    TestAgent machine{server_block() + client_block()};
    const fs::path allocations = machine.data() / "alloc";
    const fs::path forgotten = allocations / "11111111-2222-3333-4444-555555555555";
    ASSERT_TRUE(eventually([&] { return registrations(machine) > 0; }));
    // The agent writes its state asynchronously, so an early kill could leave no state.
    ASSERT_EQ(machine.stop(), 0);
    fs::create_directories(forgotten / "alloc" / "data");
    fs::create_directories(allocations / "not-an-allocation");
    ASSERT_TRUE(start_and_register(machine));
    EXPECT_TRUE(eventually([&] { return !fs::exists(forgotten); }));
    EXPECT_TRUE(fs::exists(allocations / "not-an-allocation"));

    // An agent that has lost its client state cannot tell whether a directory is in use, so it
    // keeps the directory.
    machine.kill();
    fs::create_directories(forgotten);
    fs::remove_all(machine.data() / "client" / "state");
    ASSERT_TRUE(start_and_register(machine));
    EXPECT_TRUE(fs::exists(forgotten));
}

}  // namespace
}  // namespace drover::agent::cluster
