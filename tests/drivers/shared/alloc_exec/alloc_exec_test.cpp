// Further commands inside tasks that run: what they are given, what reaches them, how they end.
#include <csignal>
#include <sstream>

#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

// What a command says, and its end as something one can wait for.
class Listener {
public:
    [[nodiscard]] ExecReceiver receiver() const {
        return {[state = state_](std::string_view output, bool is_error) {
                    const std::lock_guard guard{state->mutex};
                    (is_error ? state->errors : state->output) += output;
                    state->changed.notify_all();
                },
                [state = state_](Result<int> exit_code) {
                    const std::lock_guard guard{state->mutex};
                    state->end = std::move(exit_code);
                    state->changed.notify_all();
                }};
    }
    [[nodiscard]] Result<int> end() const {
        std::unique_lock guard{state_->mutex};
        const bool came = state_->changed.wait_for(guard, patience, [&] { return !!state_->end; });
        return came ? *state_->end : fail(Errc::timed_out, "no end was told");
    }
    [[nodiscard]] bool hears(const std::string& text) const {
        std::unique_lock guard{state_->mutex};
        return state_->changed.wait_for(
            guard, patience, [&] { return state_->output.find(text) != std::string::npos; });
    }
    [[nodiscard]] std::string output() const {
        const std::lock_guard guard{state_->mutex};
        return state_->output;
    }
    [[nodiscard]] std::string errors() const {
        const std::lock_guard guard{state_->mutex};
        return state_->errors;
    }

private:
    struct State {
        std::mutex mutex;
        std::condition_variable changed;
        std::string output, errors;
        std::optional<Result<int>> end;
    };
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

class EntranceTest : public testing::Test {
protected:
    EntranceTest() {
        ::signal(SIGPIPE, SIG_IGN);  // as the agent does
        task_.spec.environment.emplace_back("FLAVOUR", "sour");
    }
    ~EntranceTest() override {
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
    // Its output.
    std::string run(const std::string& script) {
        const Listener listener;
        const auto session = exec({"sh", "-c", script}, listener);
        EXPECT_TRUE(session) << (session ? "" : session.error().message);
        if (!session) return {};
        EXPECT_EQ(listener.end().value_or(-1), 0) << listener.errors();
        return listener.output();
    }

    TemporaryDirectory root_;
    ScriptTask task_{root_.path(), "echo ready; exec sleep 600"};
    ExitCatcher catcher_;
    RawExec driver_{raw_exec_options()};
    std::optional<StartedTask> started_;
};

TEST_F(EntranceTest, a_command_tells_output_errors_and_how_it_ended) {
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

TEST_F(EntranceTest, it_gets_what_the_task_has_and_nothing_of_the_agent) {
    ::setenv("AGENT_SECRET", "x", 1);
    start();
    const std::string output =
        run("env; pwd; ls /proc/self/fd; sed -n 's/^Cap//p' /proc/self/status");
    EXPECT_NE(output.find("FLAVOUR=sour\n"), std::string::npos) << output;
    EXPECT_NE(output.find("\n" + task_.spec.task_dir + "\n"), std::string::npos) << output;
    EXPECT_EQ(output.find("AGENT_SECRET"), std::string::npos) << output;
    EXPECT_NE(output.find("\n0\n1\n2\n3\n"), std::string::npos) << output;
    EXPECT_EQ(output.find("\n4\n"), std::string::npos) << "3 is the listing itself:\n" << output;
}

TEST_F(EntranceTest, it_is_the_tasks_user_with_no_more_rights) {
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

TEST_F(EntranceTest, much_input_and_output_pass_unchanged) {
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

TEST_F(EntranceTest, with_a_terminal_it_is_asked_for_its_size_and_hears_of_changes) {
    start();
    const Listener listener;
    const auto session = exec({"sh", "-c",
                               // The signal may end a read that waits.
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

TEST_F(EntranceTest, all_of_it_ends_when_nobody_wants_it_any_more) {
    start();
    const Listener listener;
    auto session =
        exec({"sh", "-c", "sleep 601 & setsid sleep 602 & echo ready; cat >&2"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    ASSERT_TRUE(listener.hears("ready"));
    // A process shows no environment while it is inside exec.
    EXPECT_TRUE(eventually([&] { return survivors_of(task_.spec.alloc_id).size() >= 4; }));
    session->reset();
    EXPECT_EQ(survivors_of(task_.spec.alloc_id), std::vector{static_cast<pid_t>(started_->pid)});
}

TEST_F(EntranceTest, a_writer_that_is_held_up_can_be_let_go) {
    start();
    const Listener listener;
    const auto session = exec({"sleep", "600"}, listener);
    ASSERT_TRUE(session) << session.error().message;
    std::thread writer{[&] { (*session)->write(std::string(std::size_t{4} << 20, 'x')); }};
    (*session)->interrupt();
    writer.join();
}

TEST_F(EntranceTest, the_end_of_the_task_is_its_end_too) {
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

TEST_F(EntranceTest, a_command_that_cannot_run_is_an_error_that_names_it) {
    start();
    const Listener listener;
    const auto session = exec({"no-such-command"}, listener);
    ASSERT_FALSE(session);
    EXPECT_EQ(session.error().message, "the task has no command \"no-such-command\"");
}

// Of /proc/<pid>/status: whose it is, and what it may do.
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

using IsolatedEntranceTest = IsolatedTest;

TEST_F(IsolatedEntranceTest, it_stands_where_the_isolated_task_stands) {
    ScriptTask task{root_.path(), "echo ready; exec sleep 600"};
    Exec driver{exec_options()};
    const ExitCatcher catcher;
    const auto started = driver.start(task.spec, catcher.callback());
    ASSERT_TRUE(started) << started.error().message;
    ASSERT_TRUE(task.is_ready());
    const auto run = [&](const std::string& script, bool tty) {
        const Listener listener;
        const auto session =
            driver.exec(started->handle, {{"sh", "-c", script}, tty}, listener.receiver());
        EXPECT_TRUE(session) << (session ? "" : session.error().message);
        if (!session) return std::string{};
        EXPECT_EQ(listener.end().value_or(-1), 0) << listener.errors();
        return listener.output();
    };
    const std::string own = content_of("/proc/" + std::to_string(started->pid) + "/status");
    EXPECT_EQ(rights_in(run("cat /proc/self/status", false)), rights_in(own));
    const std::string around = run("id -un; ls /; ls /proc", false);
    EXPECT_HAS(around, "nobody\nalloc\nbin\ndev\netc\n");
    EXPECT_HAS_NOT(around, "\n" + std::to_string(started->pid) + "\n");
    EXPECT_EQ(run("ls /proc/self/fd", false), "0\n1\n2\n3\n") << "3 is the listing itself";
    EXPECT_HAS(run("tty", true), "/dev/pts/0");
    EXPECT_TRUE(driver.destroy(started->handle).has_value());
}

}  // namespace
}  // namespace drover::drivers
