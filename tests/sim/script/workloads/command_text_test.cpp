// Tests how the simulated operator reads the command of a wait.
#include "sim/script/workloads/waits/command_text.hpp"

#include <gtest/gtest.h>

#include "engine/views/waits/remedies.hpp"
#include "sim/script/workloads/waits/commands.hpp"

namespace drover::sim {
namespace {

Result<CommandCall> call_for(std::string_view line) {
    return call_of(shell_commands(line).value().at(0), state::StateView{}, "global", {});
}

TEST(CommandText, ReadsBackWhateverTheEngineQuotes) {
    for (const std::string name : {"web", "", "my job", "it's", "a && b", "$HOME", "*", "a\\b"}) {
        const std::vector<ShellWords> expected{{"stop", name}, {"start"}};
        EXPECT_EQ(shell_commands("stop " + views::shell_word(name) + " && start"), expected);
    }
}

TEST(CommandText, RejectsWhatAShellWouldChange) {
    for (const char* const line : {"", "a &&", "a 'b", "a $b", "a *", "a; b", "a <b>", "a \\"})
        EXPECT_FALSE(shell_commands(line)) << line;
}

TEST(CommandText, TakesFlagsAndArguments) {
    const auto call = call_for("drover job scale -namespace=team -- -web 'my group' 2");
    ASSERT_TRUE(call) << call.error().message;
    EXPECT_EQ(call->request.namespace_(), "team");
    EXPECT_EQ(call->request.scale_job().job_id(), "-web");
    EXPECT_EQ(call->request.scale_job().group(), "my group");
    EXPECT_EQ(call->request.scale_job().count(), 2);
}

TEST(CommandText, IgnoresNothing) {
    for (const char* const line :
         {"drover job restart web", "nomad job stop web", "drover job stop -purge web",
          "drover job stop", "drover job stop web api", "drover job revert web latest",
          "drover node fence 1234abcd"}) {
        const auto call = call_for(line);
        ASSERT_FALSE(call) << line;
        EXPECT_EQ(call.error().code, Errc::unsupported) << line;
    }
}

}  // namespace
}  // namespace drover::sim
