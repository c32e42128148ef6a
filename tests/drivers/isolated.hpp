// A fixture for tests of isolated tasks. The tests need root.
#pragma once

#include "drivers/exec/exec.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {

inline ExecOptions exec_options(const Config& options = {}) {
    auto read = exec_options_of(options);
    EXPECT_TRUE(read) << read.error().message;
    read->launch.executor_command = {DROVER_EXECUTOR};
    read->launch.exec_helper_command = {DROVER_EXECUTOR, "entrance"};
    return *read;
}

class IsolatedTest : public testing::Test {
protected:
    void SetUp() override {
        if (const auto possible = can_isolate(); !possible) {
            GTEST_SKIP() << possible.error().message;
        }
    }
    void TearDown() override {
        if (IsSkipped()) return;
        EXPECT_FALSE(content_of("/proc/self/mountinfo").contains(root_.path()))
            << "a mount was left behind";
    }

    // Starts the task in a new `driver_`, which reports the exit to a new `catcher_`.
    Result<StartedTask> start(const ScriptTask& task, const Config& options = {}) {
        catcher_ = {};
        return driver_.emplace(exec_options(options)).start(task.spec, catcher_.callback());
    }
    TaskExit run_to_end(ScriptTask& task, const Config& options = {}) {
        const auto started = start(task, options);
        if (!started) {
            ADD_FAILURE() << started.error().message;
            return {};
        }
        auto exit = catcher_.wait();
        EXPECT_EQ(content_of(task.run().path() + "/executor.log"), "") << "nothing went wrong";
        return exit;
    }
    // Runs the script as a task and returns its stdout and stderr, whatever its exit code.
    std::string output_of(const std::string& script, const Config& config = {},
                          const std::string& user = "", const Config& options = {}) {
        ScriptTask task{root_.path(), "exec 2>&1; " + script};
        task.spec.user = user;
        for (const auto& [key, value] : config) task.spec.config[key] = value;
        (void)run_to_end(task, options);
        return task.output();
    }
    // Returns the error of starting a task with this config, or an empty string on success.
    std::string refusal_of(const Config& config, const Config& options = {}) {
        ScriptTask task{root_.path(), "exit 0"};
        for (const auto& [key, value] : config) task.spec.config[key] = value;
        const auto started = start(task, options);
        if (!started) return started.error().message;
        (void)catcher_.wait();
        return "";
    }

    TemporaryDirectory root_;
    ExitCatcher catcher_;
    std::optional<Exec> driver_;
};

#define EXPECT_HAS(text, part) EXPECT_TRUE((text).contains(part)) << (text)
#define EXPECT_HAS_NOT(text, part) EXPECT_FALSE((text).contains(part)) << (text)

}  // namespace drover::drivers
