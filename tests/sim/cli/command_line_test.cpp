// What `sim` says of names that it does not know.
#include "sim/cli/command_line.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

std::string said_of(const std::vector<std::string>& arguments) {
    CLI::App app;
    Arguments taken;
    describe(app, taken);
    return misspelt(app, arguments);
}

TEST(SimCommandLine, a_misspelt_name_gets_one_line_with_what_was_meant) {
    EXPECT_EQ(said_of({"rnu", "a.yaml"}),
              "sim rnu: no such command. Did you mean run? `sim --help` lists all.");
    EXPECT_EQ(said_of({"run", "a.yaml", "--sed=3"}),
              "sim run: no such option: --sed. Did you mean --seed? `sim run --help` lists all.");
    EXPECT_EQ(said_of({"run", "--xyzzy"}),
              "sim run: no such option: --xyzzy. `sim run --help` lists all.");
}

TEST(SimCommandLine, what_exists_is_not_misspelt) {
    EXPECT_EQ(said_of({}), "");
    EXPECT_EQ(said_of({"run", "--seeds", "1..5", "--", "--a.yaml"}), "");
    EXPECT_EQ(said_of({"check"}), "") << "what lacks is another matter";
}

}  // namespace
}  // namespace drover::sim
