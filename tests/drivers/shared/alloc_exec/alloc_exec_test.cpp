// Tests `alloc exec` in process tasks: the command's environment, streams and termination.
#include <csignal>
#include <sstream>

#include "tests/drivers/isolated.hpp"
#include "tests/drivers/listener.hpp"

namespace drover::drivers {
namespace {

class AllocExecTest : public testing::Test {
protected:
    AllocExecTest() {
        ::signal(SIGPIPE, SIG_IGN);  // the agent ignores SIGPIPE too
        task_.spec.environment.emplace_back("FLAVOUR", "sour");
    }
    ~AllocExecTest() override {
        if (!started_) return;
        EXPECT_TRUE(driver_.destroy(started_->handle).has_value());
    }

    void start() {
        auto started = driver_.start(task_.spec, catcher_.callback());
        ASSERT_TRUE(started) << started.error().message;
        started_ = std::move(*started);
        ASSERT_TRUE(task_.is_ready());
    }
    Result<std::unique_ptr<ExecSession>> exec(std::vector<std::string> arguments,
                                              const Listener& listener, bool tty = false) {
        return driver_.exec(started_->handle, {std::move(arguments), tty}, listener.receiver());
    }
    std::string run(const std::string& script) { return run_in(driver_, started_->handle, script); }

    TemporaryDirectory root_;
    ScriptTask task_{root_.path(), "echo ready; exec sleep 600"};
    ExitCatcher catcher_;
    RawExec driver_{raw_exec_options()};
    std::optional<StartedTask> started_;
};

TEST_F(AllocExecTest, reports_stdout_stderr_and_the_exit_code) {
    start();
    struct Row {
        const char* script;
        int code;
    };
    for (const Row& row :
         {Row{"echo out; echo err >&2; exit 3", 3}, Row{"kill -TERM $$", 143}, Row{"true", 0}}) {
        const Listener listener;
        const auto session = exec({"sh", "-c", row.script}, listener);
        ASSERT_TRUE(session) << session.error().message;
        EXPECT_EQ(listener.end().value_or(-1), row.code) << row.script;
        if (row.code != 3) continue;
        EXPECT_EQ(listener.output(), "out\n");
        EXPECT_EQ(listener.errors(), "err\n");
    }
}

TEST_F(AllocExecTest, inherits_the_tasks_environment_and_not_the_agents) {
    ::setenv("AGENT_SECRET", "x", 1);
    start();
    const std::string output =
        run("env; pwd; ls /proc/self/fd; sed -n 's/^Cap//p' /proc/self/status");
    EXPECT_TRUE(output.contains("FLAVOUR=sour\n")) << output;
    EXPECT_TRUE(output.contains("\n" + task_.spec.task_dir + "\n")) << output;
    EXPECT_FALSE(output.contains("AGENT_SECRET")) << output;
    EXPECT_TRUE(output.contains("\n0\n1\n2\n3\n")) << output;
    EXPECT_FALSE(output.contains("\n4\n")) << "3 is the listing itself:\n" << output;
}

TEST_F(AllocExecTest, gets_the_environment_that_the_tasks_process_has_dropped) {
    task_.spec.config["args"] =
        ConfigValue::List{"-c", "exec env -i /bin/sh -c 'echo ready; exec sleep 600'"};
    start();
    EXPECT_EQ(run("echo $FLAVOUR"), "sour\n");
}

TEST_F(AllocExecTest, runs_with_the_tasks_user_and_privileges) {
    if (::geteuid() != 0) GTEST_SKIP() << "needs root";
    task_.spec.user = "nobody";
    start();
    const std::string same = "s/^\\(Uid\\|Gid\\|Groups\\|Cap...\\|NoNewPrivs\\):/&/p";
    const std::string pid = std::to_string(started_->pid);
    EXPECT_EQ(run("sed -n '" + same + "' /proc/self/status"),
              run("sed -n '" + same + "' /proc/" + pid + "/status"));
    EXPECT_EQ(run("id -un"), "nobody\n");
    EXPECT_EQ(run("cat /proc/self/cgroup"), run("cat /proc/" + pid + "/cgroup"));
}

TEST_F(AllocExecTest, much_input_and_output_pass_unchanged) {
    start();
    std::string input(std::size_t{32} << 20, '\0');
    for (std::size_t i = 0; i < input.size(); ++i) input[i] = static_cast<char>(i * 7 + i / 251);
    const Listener listener;
    const auto session = exec({"cat"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    (*session)->write(input);
    (*session)->close_input();
    EXPECT_EQ(listener.end().value_or(-1), 0);
    EXPECT_TRUE(listener.output() == input) << listener.output().size() << " bytes came back";
}

TEST_F(AllocExecTest, a_terminal_can_be_resized) {
    start();
    const Listener listener;
    const auto session = exec({"sh", "-c",
                               // Read in a loop, because SIGWINCH may interrupt `read`.
                               "trap 'stty size' WINCH; tty; echo $TERM; "
                               "until [ \"$word\" = one ]; do read word && echo got $word; done"},
                              listener, true);
    ASSERT_TRUE(session) << session.error().message;
    EXPECT_TRUE(listener.hears("xterm")) << listener.output();
    EXPECT_TRUE(listener.output().starts_with("/dev/pts/")) << listener.output();
    (*session)->resize(33, 77);
    (*session)->write("one\n");
    EXPECT_TRUE(listener.hears("33 77")) << listener.output();
    EXPECT_TRUE(listener.hears("got one")) << listener.output();
    EXPECT_EQ(listener.end().value_or(-1), 0);
}

TEST_F(AllocExecTest, closing_the_session_kills_all_its_processes) {
    start();
    const Listener listener;
    auto session =
        exec({"sh", "-c", "sleep 601 & setsid sleep 602 & echo ready; cat >&2"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    ASSERT_TRUE(listener.hears("ready"));
    // Poll, because /proc shows no environment for a process that is in the middle of execve.
    EXPECT_TRUE(eventually([&] { return survivors_of(task_.spec.alloc_id).size() >= 4; }));
    session->reset();
    EXPECT_EQ(survivors_of(task_.spec.alloc_id), std::vector{static_cast<pid_t>(started_->pid)});
}

TEST_F(AllocExecTest, interrupt_unblocks_a_writer) {
    start();
    const Listener listener;
    const auto session = exec({"sleep", "600"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    std::thread writer{[&] { (*session)->write(std::string(std::size_t{4} << 20, 'x')); }};
    (*session)->interrupt();
    writer.join();
}

TEST_F(AllocExecTest, the_command_ends_with_the_task) {
    start();
    const Listener listener;
    const auto session = exec({"sleep", "600"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    ASSERT_TRUE(driver_.stop(started_->handle, "SIGKILL", std::chrono::seconds{5}).has_value());
    const auto end = listener.end();
    ASSERT_FALSE(end);
    EXPECT_EQ(end.error().message, "the task has ended, and the command with it");
    (void)catcher_.wait();
    const auto late = exec({"true"}, listener);
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error().message, "the task has ended");
}

TEST_F(AllocExecTest, a_command_that_cannot_run_is_an_error_that_names_it) {
    start();
    const Listener listener;
    const auto session = exec({"no-such-command"}, listener);
    ASSERT_FALSE(session);
    EXPECT_EQ(session.error().message, "the task has no command \"no-such-command\"");
}

// Extracts the user, group, capability and seccomp lines from /proc/<pid>/status.
std::string rights_in(const std::string& status) {
    std::string found;
    std::istringstream lines{status};
    for (std::string line; std::getline(lines, line);) {
        for (const char* name : {"Uid:", "Gid:", "Groups:", "Cap", "NoNewPrivs:", "Seccomp"}) {
            if (line.starts_with(name)) found += line + "\n";
        }
    }
    return found;
}

using IsolatedAllocExecTest = IsolatedTest;

TEST_F(IsolatedAllocExecTest, joins_the_tasks_namespaces_and_root) {
    ScriptTask task{root_.path(), "echo ready; exec sleep 600"};
    const auto started = start(task);
    ASSERT_TRUE(started) << started.error().message;
    ASSERT_TRUE(task.is_ready());
    const auto run = [&](const std::string& script, bool tty) {
        return run_in(*driver_, started->handle, script, tty);
    };
    const std::string own = content_of("/proc/" + std::to_string(started->pid) + "/status");
    EXPECT_EQ(rights_in(run("cat /proc/self/status", false)), rights_in(own));
    const std::string around = run("id -un; ls /; ls /proc", false);
    EXPECT_HAS(around, "nobody\nalloc\nbin\ndev\netc\n");
    EXPECT_HAS_NOT(around, "\n" + std::to_string(started->pid) + "\n");
    EXPECT_EQ(run("ls /proc/self/fd", false), "0\n1\n2\n3\n") << "3 is the listing itself";
    EXPECT_HAS(run("tty", true), "/dev/pts/0");
    EXPECT_TRUE(driver_->destroy(started->handle).has_value());
}

}  // namespace
}  // namespace drover::drivers
