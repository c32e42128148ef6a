// Tests the exec driver with real processes: what a task sees, how it exits, and its cleanup.
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>

#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

using ExecTest = IsolatedTest;

TEST_F(ExecTest, a_task_sees_its_own_root_and_runs_as_nobody) {
    const std::string output = output_of("echo to-file > /new; id -un; pwd; ls /");
    EXPECT_HAS(output, "nobody\n/\nalloc\nbin\ndev\netc\n");
    EXPECT_HAS(output, "\nlocal\nnew\nproc\n");
    EXPECT_HAS_NOT(output, "\nroot\n");
}

TEST_F(ExecTest, reports_exit_codes_and_signals) {
    struct Row {
        const char* script;
        int exit_code;
        int signal;
    };
    for (const Row& row : {Row{"exit 0", 0, 0}, Row{"exit 3", 3, 0}, Row{"kill -9 $$", 137, 9},
                           Row{"sleep 1000 & exit 5", 5, 0}}) {
        ScriptTask task{root_.path(), row.script};
        const auto exit = run_to_end(task);
        EXPECT_EQ(exit.exit_code, row.exit_code) << row.script;
        EXPECT_EQ(exit.signal, row.signal) << row.script;
        EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{}) << row.script;
    }
}

TEST_F(ExecTest, an_unhandled_signal_kills_the_task) {
    ScriptTask task{root_.path(), "echo ready; exec sleep 1000"};
    const auto started = start(task);
    ASSERT_TRUE(started) << started.error().message;
    ASSERT_TRUE(task.is_ready());
    ASSERT_TRUE(driver_->stop(started->handle, "SIGTERM", std::chrono::hours{1}));
    EXPECT_EQ(catcher_.wait().signal, SIGTERM);
}

TEST_F(ExecTest, a_command_is_looked_up_inside_of_the_root) {
    ScriptTask task{root_.path(), ""};
    const std::string program = task.dir().local("web") + "/hello";
    ASSERT_TRUE(replace_file(task.dir().local("web"), "hello", "#!/bin/sh\necho hello $1\n",
                             Durability::process_crash));
    ::chmod(program.c_str(), 0755);
    struct Row {
        std::string command;
        bool found;
    };
    std::uint64_t attempt = 0;
    for (const Row& row : {Row{"hello", true}, Row{"local/hello", true}, Row{"/local/hello", true},
                           Row{"echo", true}, Row{program, false}, Row{"no-such", false}}) {
        task.spec.attempt = ++attempt;
        task.spec.config = {{"command", row.command}, {"args", ConfigValue::List{"world"}}};
        const auto started = start(task);
        EXPECT_EQ(started.has_value(), row.found) << row.command;
        if (started) {
            EXPECT_TRUE(catcher_.wait().succeeded()) << row.command;
        } else {
            EXPECT_HAS(started.error().message, "command \"" + row.command + "\"");
        }
    }
}

TEST_F(ExecTest, chroot_env_paths_and_volumes_are_mounted) {
    TemporaryDirectory host;
    ASSERT_TRUE(replace_file(host.path(), "note", "from the host\n", Durability::process_crash));
    ::chmod((host.path() + "/note").c_str(), 0644);
    ScriptTask task{
        root_.path(),
        "exec 2>&1; cat /shown/note /data/note /local/deep/note; echo x > /data/new; echo "
        "x > /local/deep/new; ls /sbin"};
    task.spec.user = "root";
    task.spec.mounts = {{host.path(), "/data", true, "private"},
                        {host.path(), "/local/deep", false, "host-to-task"}};
    const Config options{{"chroot_env", ConfigValue::Object{{"/bin", "/bin"},
                                                            {"/lib", "/lib"},
                                                            {"/lib64", "/lib64"},
                                                            {"/usr", "/usr"},
                                                            {host.path(), "/shown"}}}};
    (void)run_to_end(task, options);
    const std::string output = task.output();
    EXPECT_HAS(output, "from the host\nfrom the host\nfrom the host\n");
    EXPECT_HAS(output, "/data/new: Read-only file system");
    EXPECT_HAS(output, "'/sbin': No such file");
    EXPECT_EQ(content_of(host.path() + "/new"), "x\n");
}

TEST_F(ExecTest, a_volume_that_is_not_there_fails_the_start) {
    ScriptTask task{root_.path(), "exit 0"};
    task.spec.mounts = {{"/no/such/volume", "/data", false, "private"}};
    const auto started = start(task);
    ASSERT_FALSE(started);
    EXPECT_HAS(started.error().message, "/no/such/volume");
    EXPECT_EQ(survivors_of(task.spec.alloc_id), std::vector<pid_t>{});
}

// Returns whether the task sees a mount made after its start. The caller must be in a private mount
// namespace.
bool sees_later_mount(const std::string& root, const std::string& volume, const char* propagation) {
    ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr);
    ::mount(volume.c_str(), volume.c_str(), nullptr, MS_BIND, nullptr);
    ::mount(nullptr, volume.c_str(), nullptr, MS_SHARED, nullptr);
    ScriptTask task{root, "echo ready; while [ ! -e /data/late/now ]; do sleep 0.01; done; exit 7"};
    task.spec.mounts = {{volume, "/data", false, propagation}};
    Exec driver{exec_options()};
    ExitCatcher catcher;
    if (!driver.start(task.spec, catcher.callback()) || !task.is_ready()) return false;
    const std::string late = volume + "/late";
    ::mount("tmpfs", late.c_str(), "tmpfs", 0, nullptr);
    std::filesystem::create_directory(late + "/now");
    return catcher.wait().exit_code == 7;
}

TEST_F(ExecTest, later_host_mounts_propagate_into_volumes) {
    for (const char* propagation : {"host-to-task", "bidirectional"}) {
        TemporaryDirectory host;
        ::chmod(host.path().c_str(), 0755);
        std::filesystem::create_directory(host.path() + "/late");
        const pid_t other = ::fork();
        if (other == 0) {
            const bool seen = ::unshare(CLONE_NEWNS) == 0 &&
                              sees_later_mount(root_.path(), host.path(), propagation);
            ::_exit(seen ? 0 : 1);
        }
        int status = 0;
        ASSERT_EQ(::waitpid(other, &status, 0), other);
        EXPECT_EQ(status, 0) << propagation;
    }
}

TEST_F(ExecTest, a_task_goes_on_without_its_agent_and_is_found_again) {
    ScriptTask task{root_.path(), "trap 'exit 21' INT; echo ready; while :; do sleep 0.01; done"};
    TaskHandle handle;
    {
        Exec driver{exec_options()};
        const auto started = driver.start(task.spec, [](const TaskExit&) {});
        ASSERT_TRUE(started) << started.error().message;
        handle = started->handle;
    }
    ASSERT_TRUE(task.is_ready());
    Exec driver{exec_options()};
    ExitCatcher catcher;
    const auto found = driver.recover(handle, catcher.callback());
    ASSERT_TRUE(found) << found.error().message;
    EXPECT_EQ(found->state, Recovered::State::running);
    ASSERT_TRUE(driver.stop(handle, "", std::chrono::hours{1}));
    EXPECT_EQ(catcher.wait().exit_code, 21);
}

// Counts the processes whose command line contains `text`. The init process has the same command
// line as the executor.
std::size_t processes_with(const std::string& text) {
    std::size_t count = 0;
    for (const pid_t pid : every_process()) {
        const auto line = read_file("/proc/" + std::to_string(pid) + "/cmdline", 1U << 20U);
        if (line && line->contains(text)) ++count;
    }
    return count;
}

TEST_F(ExecTest, a_killed_executor_leaves_no_process_and_no_mount) {
    // One child clears its environment and starts a new session, so only its PID namespace ties it
    // to the task.
    const std::string hidden = "sleep 98765." + std::to_string(::getpid());
    for (const bool is_private : {true, false}) {
        ScriptTask task{root_.path(), (is_private ? "env -i setsid " + hidden : "sleep 1000") +
                                          " & echo ready; while :; do sleep 0.01; done"};
        task.spec.config["pid_mode"] = is_private ? "private" : "host";
        const auto started = start(task);
        ASSERT_TRUE(started) << started.error().message;
        ASSERT_TRUE(task.is_ready());
        EXPECT_EQ(processes_with(task.run().path()), 2U) << "the executor and the init process";
        signal_process(*task.run().executor(), SIGKILL);
        EXPECT_HAS(catcher_.wait().error, "the executor was killed");
        EXPECT_TRUE(eventually([&] { return survivors_of(task.spec.alloc_id).empty(); }));
        EXPECT_TRUE(eventually([&] { return processes_with(task.run().path()) == 0; }));
        EXPECT_TRUE(eventually([&] { return processes_with(hidden.substr(6)) == 0; }));
    }
}

TEST_F(ExecTest, the_host_is_shared_where_a_job_asks_for_it) {
    EXPECT_HAS(output_of("ls -d /proc/" + std::to_string(::getpid()), {{"pid_mode", "host"}}),
               "/proc/" + std::to_string(::getpid()) + "\n");
    const std::string own = std::filesystem::read_symlink("/proc/self/ns/ipc").string();
    EXPECT_HAS(output_of("readlink /proc/self/ns/ipc", {{"ipc_mode", "host"}}), own);
    EXPECT_HAS(output_of("readlink /proc/self/ns/ipc", {}, "", {{"default_ipc_mode", "host"}}),
               own);
    EXPECT_HAS_NOT(output_of("readlink /proc/self/ns/ipc"), own);
}

TEST_F(ExecTest, a_root_that_cannot_be_pivoted_is_entered) {
    EXPECT_HAS(output_of("ls /; id -un", {}, "", {{"no_pivot_root", true}}), "nobody\n");
}

TEST_F(ExecTest, a_user_whom_the_operator_denies_is_refused) {
    EXPECT_HAS(refusal_of({}, {{"denied_host_uids", "65534"}}), "which denied_host_uids");
    EXPECT_EQ(refusal_of({}, {{"denied_host_uids", "0-1000"}}), "");
}

TEST(ExecConfig, mistakes_name_the_key_and_the_remedy) {
    struct Row {
        Config config;
        const char* message;
    };
    const Row rows[]{
        {{}, "\"command\" is required"},
        {{{"command", "a"}, {"work_dir", "local"}}, "\"work_dir\" must be an absolute path"},
        {{{"command", "a"}, {"pid_mode", "shared"}},
         "\"pid_mode\" must be \"private\" or \"host\""},
        {{{"command", "a"}, {"cap_add", ConfigValue::List{"fly"}}}, "\"fly\" is no capability"},
        {{{"command", "a"}, {"cap_add", ConfigValue::List{"NET_RAW"}}}, "asks for net_raw"},
        {{{"command", "a"}, {"comand", "b"}}, "\"comand\" is not a key"},
    };
    const Exec driver{exec_options()};
    for (const Row& row : rows) {
        TaskSpec spec;
        spec.task = "web";
        spec.task_dir = spec.alloc_dir = spec.log_dir = "/a";
        spec.config = row.config;
        const auto valid = driver.validate(spec);
        ASSERT_FALSE(valid) << row.message;
        EXPECT_HAS(valid.error().message, row.message);
    }
}

}  // namespace
}  // namespace drover::drivers
