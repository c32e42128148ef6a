// Tests the error messages of `sim` for unknown subcommands and options.
#include "sim/cli/command_line.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

std::string error_for(const std::vector<std::string>& arguments) {
    CLI::App app;
    Arguments taken;
    describe(app, taken);
    return misspelt(app, arguments);
}

TEST(SimCommandLine, a_misspelt_name_gets_one_line_with_a_suggestion) {
    EXPECT_EQ(error_for({"rnu", "a.yaml"}),
              "sim rnu: no such command. Did you mean run? `sim --help` lists all.");
    EXPECT_EQ(error_for({"run", "a.yaml", "--sed=3"}),
              "sim run: no such option: --sed. Did you mean --seed? `sim run --help` lists all.");
    EXPECT_EQ(error_for({"run", "--xyzzy"}),
              "sim run: no such option: --xyzzy. `sim run --help` lists all.");
}

TEST(SimCommandLine, known_names_give_no_error) {
    EXPECT_EQ(error_for({}), "");
    EXPECT_EQ(error_for({"run", "--seeds", "1..5", "--", "--a.yaml"}), "");
    EXPECT_EQ(error_for({"check"}), "") << "a missing argument is reported elsewhere";
}

}  // namespace
}  // namespace drover::sim
