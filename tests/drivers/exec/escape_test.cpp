// Tests from inside an exec task that known ways of escaping isolation are closed.
#include <sys/shm.h>
#include <sys/stat.h>

#include <filesystem>

#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

using EscapeTest = IsolatedTest;

TEST_F(EscapeTest, a_task_holds_few_capabilities_and_can_get_no_more) {
    const char* const script = "grep -E 'CapEff|CapBnd|NoNewPrivs|Seccomp:' /proc/self/status";
    const std::string user = output_of(script);
    EXPECT_HAS(user, "CapEff:\t0000000000000400\n");  // CAP_NET_BIND_SERVICE
    EXPECT_HAS(user, "CapBnd:\t0000000000000400\n");
    EXPECT_HAS(user, "NoNewPrivs:\t1\n");
    EXPECT_HAS(user, "Seccomp:\t2\n");
    EXPECT_HAS(output_of(script, {}, "root"), "CapEff:\t00000000a80405fb\n");
    EXPECT_HAS(output_of(script, {{"cap_drop", ConfigValue::List{"all"}}}, "root"),
               "CapEff:\t0000000000000000\n");
    const Config allowed{{"allow_caps", ConfigValue::List{"net_raw", "kill"}}};
    EXPECT_HAS(output_of(script, {{"cap_add", ConfigValue::List{"CAP_NET_RAW"}}}, "", allowed),
               "CapEff:\t0000000000002000\n");
}

TEST_F(EscapeTest, the_processes_and_the_memory_of_the_host_are_out_of_reach) {
    const std::string own = std::to_string(::getpid());
    const std::string output = output_of("ls /proc | grep -c '^[0-9]'; kill -0 " + own +
                                             "; ls /proc/1/root/ /proc/1/cwd/; cat /proc/1/environ",
                                         {}, "root");
    EXPECT_HAS(output, "No such process");
    EXPECT_HAS(output, "'/proc/1/root/': Permission denied");
    EXPECT_HAS(output, "'/proc/1/cwd/': Permission denied");
    EXPECT_HAS(output, "/proc/1/environ: Permission denied");
    EXPECT_LT(std::atoi(output.c_str()), 6) << output;
}

TEST_F(EscapeTest, shared_memory_of_the_host_is_seen_only_with_its_ipc_mode) {
    const int segment = ::shmget(IPC_PRIVATE, 123'457, IPC_CREAT | 0666);
    ASSERT_GE(segment, 0);
    EXPECT_HAS_NOT(output_of("cat /proc/sysvipc/shm", {}, "root"), "123457");
    EXPECT_HAS(output_of("cat /proc/sysvipc/shm", {{"ipc_mode", "host"}}, "root"), "123457");
    ::shmctl(segment, IPC_RMID, nullptr);
}

TEST_F(EscapeTest, a_setuid_program_in_the_task_gives_nothing) {
    ScriptTask task{root_.path(), "/local/id -u; /alloc/data/id -u"};
    for (const std::string& folder : {task.dir().local("web"), task.dir().shared() + "/data"}) {
        std::filesystem::copy_file("/usr/bin/id", folder + "/id");
        ASSERT_EQ(::chown((folder + "/id").c_str(), 0, 0), 0);
        ASSERT_EQ(::chmod((folder + "/id").c_str(), 04755), 0);
    }
    EXPECT_TRUE(run_to_end(task).succeeded());
    EXPECT_EQ(task.output(), "65534\n65534\n");
}

TEST_F(EscapeTest, links_in_the_directories_of_a_task_lead_nowhere_outside) {
    TemporaryDirectory host;
    ASSERT_TRUE(replace_file(host.path(), "secret", "of the host\n", Durability::process_crash));
    ScriptTask task{root_.path(), "exec 2>&1; cat /local/out/secret /top/secret; ls /"};
    task.spec.user = "root";
    for (const char* place : {"/local/out", "/top", "/usr", "/proc", "/dev", "/etc"}) {
        ASSERT_EQ(::symlink(host.path().c_str(), (task.spec.task_dir + place).c_str()), 0);
    }
    // Mount a volume at a path that goes through one of the symlinks.
    task.spec.mounts = {{"/usr/share", "/local/out/made", false, "private"}};
    // The task may fail to start with this damaged root, which is acceptable.
    if (start(task)) (void)catcher_.wait();
    EXPECT_HAS_NOT(task.output(), "of the host");
    std::vector<std::string> left;
    for (const auto& entry : std::filesystem::directory_iterator{host.path()}) {
        left.push_back(entry.path().filename());
    }
    EXPECT_EQ(left, std::vector<std::string>{"secret"}) << "something was made on the host";
}

TEST_F(EscapeTest, work_dir_cannot_escape_the_root) {
    const std::string host = root_.path();
    EXPECT_HAS(refusal_of({{"work_dir", host}}), "cannot enter working directory " + host);
    EXPECT_HAS(output_of("pwd -P; ls", {{"work_dir", "/local/../../../.."}}), "/\nalloc\nbin\n");
    // The executor's descriptors for host directories must be closed before the task changes
    // directory.
    for (int number = 3; number < 24; ++number) {
        const std::string place = "/proc/self/fd/" + std::to_string(number);
        EXPECT_HAS(refusal_of({{"work_dir", place}}), "cannot enter working directory");
    }
    EXPECT_HAS(refusal_of({{"work_dir", "/executor"}}), "cannot enter working directory");
}

TEST_F(EscapeTest, the_agents_environment_does_not_leak) {
    ::setenv("AGENT_TOKEN", "secret-of-the-agent", 1);
    EXPECT_HAS_NOT(output_of("env; cat /proc/*/environ", {}, "root"), "secret-of-the-agent");
    ::unsetenv("AGENT_TOKEN");
}

TEST_F(EscapeTest, root_in_a_task_can_neither_change_the_kernel_nor_use_devices_it_makes) {
    // The script creates /dev/null's device node. A task that could read it could also read a disk.
    const std::string output = output_of(
        "mount -t tmpfs none /tmp; unshare -Ur true; "
        "[ -w /proc/sys/kernel/hostname ] || echo sealed; stat -c %t:%T /proc/timer_list; "
        "for d in /dev /tmp /alloc/data /dev/shm; do mknod $d/made c 1 3; "
        "head -c 1 $d/made && echo opened $d; done; ls /executor; echo end",
        {}, "root");
    EXPECT_HAS(output, "/tmp: permission denied.");
    EXPECT_HAS(output, "unshare failed: Operation not permitted");
    EXPECT_HAS(output, "sealed\n1:3\n");
    EXPECT_HAS(output, "/dev/made: Read-only file system");
    EXPECT_HAS(output, "'/tmp/made' for reading: Permission denied");
    EXPECT_HAS_NOT(output, "opened /");
    EXPECT_HAS(output, "end\n");
}

}  // namespace
}  // namespace drover::drivers
