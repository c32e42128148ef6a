// Tests that stopping a task always works, even with an unknown signal, a hung or killed executor,
// or a full disk.
#include <sched.h>
#include <sys/mount.h>

#include <csignal>

#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class Stopping : public testing::Test {
protected:
    // Starts the task and waits until it prints "ready".
    StartedTask begin(const ScriptTask& task) {
        auto started = driver_.start(task.spec, catcher_.callback());
        EXPECT_TRUE(started.has_value()) << started.error().message;
        EXPECT_TRUE(task.is_ready());
        return started ? *started : StartedTask{};
    }

    TemporaryDirectory root_;
    RawExec driver_{raw_exec_options()};
    ExitCatcher catcher_;
};

TEST_F(Stopping, an_unknown_signal_falls_back_to_the_default) {
    ScriptTask task{root_.path(), "trap 'exit 9' INT; echo ready; while :; do sleep 0.01; done"};
    const auto started = begin(task);
    ASSERT_TRUE(driver_.stop(started.handle, "SIGTREM", std::chrono::hours{1}));
    EXPECT_EQ(catcher_.wait().exit_code, 9);
}

TEST_F(Stopping, the_signal_reaches_the_main_process_alone) {
    ScriptTask task{
        root_.path(),
        "sh -c 'trap \"echo child >> heard; exit\" TERM; while :; do sleep 0.01; done' &"
        "trap 'echo main >> heard; sleep 0.2; exit 3' TERM; sleep 0.2; echo ready;"
        "while :; do sleep 0.01; done"};
    const auto started = begin(task);
    ASSERT_TRUE(driver_.stop(started.handle, "SIGTERM", std::chrono::hours{1}));
    EXPECT_EQ(catcher_.wait().exit_code, 3);
    EXPECT_EQ(content_of(task.spec.task_dir + "/heard"), "main\n");
    EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{});
}

TEST_F(Stopping, the_whole_group_is_killed_when_time_is_up) {
    ScriptTask task{root_.path(),
                    "sh -c 'trap \"\" INT TERM; while :; do sleep 0.01; done' &"
                    "trap '' INT TERM; echo ready; while :; do sleep 0.01; done"};
    const auto started = begin(task);
    ASSERT_TRUE(driver_.stop(started.handle, "", milliseconds{100}));
    EXPECT_EQ(catcher_.wait().signal, SIGKILL);
    EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{});
}

TEST_F(Stopping, a_hung_executor_blocks_neither_stop_nor_the_kill) {
    ScriptTask task{root_.path(), "trap '' INT TERM; echo ready; while :; do sleep 0.01; done"};
    const auto started = begin(task);
    signal_process(*task.run().executor(), SIGSTOP);
    const auto begun = std::chrono::steady_clock::now();
    ASSERT_TRUE(driver_.stop(started.handle, "", seconds{1}));
    EXPECT_LT(std::chrono::steady_clock::now() - begun, seconds{5});
    EXPECT_NE(catcher_.wait().error, "") << "how it ended nobody could tell";
    EXPECT_GE(std::chrono::steady_clock::now() - begun, seconds{1});
    EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{});
}

TEST_F(Stopping, a_task_hears_the_signal_though_its_executor_hangs) {
    ScriptTask task{
        root_.path(),
        "trap 'echo heard > heard; exit 0' INT; echo ready; while :; do sleep 0.01; done"};
    const auto started = begin(task);
    signal_process(*task.run().executor(), SIGSTOP);
    ASSERT_TRUE(driver_.stop(started.handle, "", seconds{2}));
    EXPECT_TRUE(eventually([&] { return content_of(task.spec.task_dir + "/heard") == "heard\n"; }));
    (void)catcher_.wait();
}

TEST_F(Stopping, an_executor_that_hangs_after_it_has_answered_is_ended_as_well) {
    ScriptTask task{root_.path(), "trap '' INT TERM; echo ready; while :; do sleep 0.01; done"};
    const auto started = begin(task);
    const auto main = task.run().task()->process;
    ASSERT_TRUE(driver_.stop(started.handle, "", milliseconds{500}));
    signal_process(*task.run().executor(), SIGSTOP);
    EXPECT_TRUE(eventually([&] { return !is_alive(main); }));
    (void)catcher_.wait();
    EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{});
}

// Another task in the same allocation must survive.
TEST_F(Stopping, a_child_in_a_session_of_its_own_goes_with_a_killed_executor) {
    ScriptTask task{root_.path(), "setsid sleep 1000 & echo ready; while :; do sleep 0.01; done"};
    ScriptTask sibling{root_.path(), "echo ready; while :; do sleep 0.01; done", "db"};
    sibling.spec.alloc_id = task.spec.alloc_id;
    sibling.spec.environment = task.spec.environment;
    for (ScriptTask* one : {&task, &sibling})
        one->spec.environment.emplace_back("NOMAD_TASK_NAME", one->spec.task);
    ExitCatcher other;
    const auto beside = driver_.start(sibling.spec, other.callback());
    ASSERT_TRUE(beside) << beside.error().message;
    ASSERT_TRUE(sibling.is_ready());
    const auto started = begin(task);
    signal_process(*task.run().executor(), SIGKILL);
    EXPECT_TRUE(catcher_.wait().error.contains("the executor was killed"));
    const auto left = survivors_of(task.spec.alloc_id);
    // The sibling's short sleeps may have exited since they were listed.
    EXPECT_TRUE(std::ranges::none_of(left, [&](pid_t one) {
        return was_started_with(one, "NOMAD_TASK_NAME=" + task.spec.task);
    }));
    EXPECT_EQ(other.count(), 0U);
    EXPECT_TRUE(driver_.destroy(beside->handle));
    EXPECT_TRUE(driver_.destroy(started.handle));
}

// The tmpfs is visible only to this thread and the threads that it starts.
TEST(FullDisk, a_task_that_fills_its_disk_keeps_its_exit_code) {
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
        GTEST_SKIP() << "no file system can be mounted here; run the tests as root";
    }
    TemporaryDirectory root;
    const std::string disk = root.path() + "/disk";
    ASSERT_TRUE(make_directories(disk));
    ASSERT_EQ(::mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=1m"), 0);
    {
        ScriptTask task{disk, "cat /dev/zero > full; echo more; exit 0"};
        RawExec driver{raw_exec_options()};
        ExitCatcher catcher;
        const auto started = driver.start(task.spec, catcher.callback());
        ASSERT_TRUE(started) << started.error().message;
        const auto exit = catcher.wait();
        EXPECT_TRUE(exit.succeeded()) << exit.exit_code << " " << exit.error;
        EXPECT_TRUE(driver.destroy(started->handle));
    }
    ::umount2(disk.c_str(), MNT_DETACH);
}

}  // namespace
}  // namespace drover::drivers
