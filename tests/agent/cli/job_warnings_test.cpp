// Tests that every command that reads a job file warns about unknown fields.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/agent/api/dev_agent.hpp"
#include "tests/agent/cli/typed_command.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cli {
namespace {

TEST(JobWarnings, a_member_that_nobody_knows_is_named_by_every_command) {
    const io::TemporaryDirectory directory;
    const std::string file = (directory.path() / "job.json").string();
    std::ofstream{file} << R"({"Job":{"ID":"x","Type":"batch","Colour":"red","TaskGroups":[
{"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
    DevAgent agent;
    ASSERT_TRUE(agent.await_node());
    const std::string address = "-address=http://" + agent.address();
    for (const std::string command : {"validate", "plan", "run"}) {
        const std::string shown = type({"job", command, address, file}).out;
        EXPECT_TRUE(shown.contains("Colour")) << command << ": " << shown;
    }
}

}  // namespace
}  // namespace drover::agent::cli
