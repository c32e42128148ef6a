// Tests how short-lived programs are run.
#include "drivers/shared/os/run_program.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>

namespace drover::drivers {
namespace {

Result<ProgramOutput> run_shell(const std::string& script,
                                Duration time = std::chrono::minutes{1}) {
    return run_to_end({"sh", "-c", script}, "input", std::vector<std::string>{"A=b"}, time);
}

TEST(RunToEnd, gives_the_input_and_only_the_stated_environment) {
    const auto printed = run_shell("cat; echo $A $HOME >/dev/stderr; exit 3");
    EXPECT_EQ(printed->output, "input");
    EXPECT_EQ(printed->errors, "b\n");
    EXPECT_EQ(WEXITSTATUS(printed->status), 3);
}

TEST(RunToEnd, keeps_the_first_mebibyte_and_lets_the_program_finish) {
    const auto printed = run_shell("head -c 5000000 /dev/zero && echo done >&2");
    EXPECT_EQ(printed->output.size(), 1U << 20U);
    EXPECT_EQ(printed->errors, "done\n");
}

TEST(RunToEnd, does_not_wait_for_a_process_that_the_program_leaves_behind) {
    const auto printed = run_shell("sleep 600 & echo $!");
    ASSERT_TRUE(printed);
    EXPECT_EQ(::kill(std::stoi(printed->output), SIGKILL), 0);
}

TEST(RunToEnd, kills_a_program_that_never_ends_and_names_one_that_is_missing) {
    EXPECT_EQ(run_shell("yes", std::chrono::milliseconds{50}).error().code, Errc::timed_out);
    const auto missing = run_to_end({"drover-no-such-program"}, "", {}, std::chrono::minutes{1});
    EXPECT_TRUE(missing.error().message.contains("drover-no-such-program"));
}

}  // namespace
}  // namespace drover::drivers
