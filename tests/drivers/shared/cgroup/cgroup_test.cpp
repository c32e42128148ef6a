// Tests resource limits with real tasks in this host's cgroups.
#include "drivers/shared/cgroup/cgroup.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "drivers/shared/fingerprint/usage.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

constexpr const char* parent = "drover-test";

class CgroupTest : public testing::Test {
protected:
    void SetUp() override {
        const auto usable = CgroupTree{parent}.check();
        if (!usable) GTEST_SKIP() << "no control groups can be made: " << usable.error().message;
    }

    TaskExit run(ScriptTask& task) {
        task.spec.control_groups = parent;
        const auto started = driver_.start(task.spec, exit_.callback());
        EXPECT_TRUE(started.has_value()) << started.error().message;
        if (!started) return {};
        handle_ = started->handle;
        return exit_.wait();
    }
    std::vector<std::string> folders() const {
        return RunDirectory{handle_.opaque}.task().value_or(TaskRecord{}).control_group;
    }

    TemporaryDirectory root_;
    ExitCatcher exit_;
    TaskHandle handle_;
    RawExec driver_{raw_exec_options()};
};

TEST_F(CgroupTest, ATaskOverItsMemoryLimitIsOomKilled) {
    ScriptTask task{root_.path(), "head -c 200M /dev/zero | tail"};
    task.spec.limits.memory_mib = 30;
    const auto exit = run(task);
    EXPECT_TRUE(exit.oom_killed);
    EXPECT_NE(exit.exit_code, 0);
}

TEST_F(CgroupTest, MemoryMaxIsTheLimitWhereItIsSet) {
    ScriptTask task{root_.path(), "head -c 60M /dev/zero | tail > /dev/null"};
    task.spec.limits.memory_mib = 20;
    task.spec.limits.memory_max_mib = 300;
    const auto exit = run(task);
    EXPECT_FALSE(exit.oom_killed);
    EXPECT_EQ(exit.exit_code, 0);
}

TEST_F(CgroupTest, AMemoryMaxOfMinusOneIsNoLimit) {
    ScriptTask task{root_.path(), "head -c 60M /dev/zero | tail > /dev/null"};
    task.spec.limits.memory_mib = 20;
    task.spec.limits.memory_max_mib = -1;
    EXPECT_TRUE(run(task).succeeded());
}

TEST_F(CgroupTest, PagesThatProcessesShareCountOnce) {
    for (const char* groups : {parent, ""}) {
        ScriptTask task{root_.path(), "for i in $(seq 30); do sleep 1000 & done; echo ready; wait"};
        task.spec.control_groups = groups;
        task.spec.environment.emplace_back("NOMAD_TASK_NAME", "web");
        const auto started = driver_.start(task.spec, exit_.callback());
        ASSERT_TRUE(started.has_value()) << started.error().message;
        EXPECT_TRUE(task.is_ready());
        EXPECT_TRUE(eventually([&] {  // wait until all processes have loaded libc
            const TaskUse use = measure_allocation(task.spec.alloc_id, Duration{})["web"];
            std::uint64_t of_processes = 0;
            for (const auto& [pid, one] : use.processes) of_processes += one.resident;
            return use.sum.resident > 0 && use.sum.resident < of_processes / 2;
        }));
        EXPECT_TRUE(driver_.destroy(started->handle));
    }
}

TEST_F(CgroupTest, AHardLimitOfProcessorsHolds) {
    // The script prints a busy loop's CPU time in 10 ms ticks, and the uptime before and after.
    ScriptTask task{root_.path(),
                    "read before rest < /proc/uptime; timeout 2 sh -c 'while :; do :; done'; "
                    "read after rest < /proc/uptime; "
                    "set -- $(cat /proc/$$/stat); echo $(( ${16} + ${17} )) $before $after"};
    task.spec.config["cpu_hard_limit"] = true;
    task.spec.limits.cpu_mhz = mhz_of_a_core() / 4;
    run(task);
    std::istringstream told{content_of(task.spec.log_dir + "/web.stdout.0")};
    double ticks = 0;
    double before = 0;
    double after = 0;
    ASSERT_TRUE(told >> ticks >> before >> after) << told.str();
    EXPECT_GT(ticks, 0);
    EXPECT_LE(ticks / 100 / (after - before), 0.3) << told.str();
}

TEST_F(CgroupTest, ATaskStartsNoMoreProcessesThanItMay) {
    ScriptTask task{root_.path(),
                    "for i in 1 2 3 4 5 6 7 8 9; do sleep 5 & done; echo all; kill $(jobs -p)"};
    task.spec.config["pids_limit"] = 4;
    const auto exit = run(task);
    EXPECT_NE(exit.exit_code, 0);
    EXPECT_EQ(content_of(task.spec.log_dir + "/web.stdout.0"), "");
}

TEST_F(CgroupTest, NothingIsLeftOnceATaskHasEnded) {
    ScriptTask task{root_.path(), "env -i setsid sleep 600 & sleep 0.05"};
    run(task);
    ASSERT_FALSE(folders().empty());
    for (const auto& folder : folders()) {
        EXPECT_TRUE(folder.ends_with("/share") || !std::filesystem::exists(folder)) << folder;
    }
}

// The background process has neither the task's session nor its environment.
TEST_F(CgroupTest, AKilledExecutorLeavesNoProcess) {
    ScriptTask task{root_.path(), "env -i setsid sleep 600 & sleep 600"};
    task.spec.control_groups = parent;
    const auto started = driver_.start(task.spec, exit_.callback());
    ASSERT_TRUE(started.has_value()) << started.error().message;
    handle_ = started->handle;
    const Cgroup group{folders()};
    ASSERT_TRUE(eventually([&] { return group.processes().size() >= 3; }));
    signal_process(*RunDirectory{handle_.opaque}.executor(), SIGKILL);
    EXPECT_FALSE(exit_.wait().error.empty());
    EXPECT_TRUE(eventually([&] { return group.processes().empty(); }));
}

TEST_F(CgroupTest, CoresOfATaskAreClosedToTheOthers) {
    const auto cores = [&](std::vector<std::uint32_t> own) {
        ScriptTask task{root_.path(), "grep Cpus_allowed_list /proc/self/status | cut -f2"};
        task.spec.limits.cores = std::move(own);
        ExitCatcher exit;
        task.spec.control_groups = parent;
        EXPECT_TRUE(driver_.start(task.spec, exit.callback()).has_value());
        EXPECT_EQ(exit.wait().exit_code, 0);
        return content_of(task.spec.log_dir + "/web.stdout.0");
    };
    const std::string all = cores({});
    if (all == "0\n") GTEST_SKIP() << "this host has one core";
    ScriptTask holder{root_.path(), "sleep 600"};
    holder.spec.limits.cores = {0};
    holder.spec.control_groups = parent;
    const auto started = driver_.start(holder.spec, exit_.callback());
    ASSERT_TRUE(started.has_value()) << started.error().message;
    EXPECT_EQ(cores({0}), "0\n");
    EXPECT_FALSE(cores({}).starts_with("0"));
    ASSERT_TRUE(driver_.destroy(started->handle).has_value());
    EXPECT_EQ(cores({}), all);
}

TEST(CgroupMissing, HardLimitsAreRejectedWithoutCgroups) {
    const TemporaryDirectory root;
    RawExec driver{raw_exec_options()};
    for (const char* key : {"pids_limit", "cpu_hard_limit"}) {
        ScriptTask task{root.path(), "true"};
        task.spec.config[key] = 1;
        task.spec.limits.cpu_mhz = 100;
        const auto started = driver.start(task.spec, ExitCatcher{}.callback());
        ASSERT_FALSE(started.has_value()) << key;
        EXPECT_TRUE(started.error().message.contains("control group")) << started.error().message;
    }
}

// A task may create child cgroups, as container runtimes do.
TEST_F(CgroupTest, GroupsThatATaskHasMadeEndWithIt) {
    ScriptTask task{root_.path(), "sleep 600"};
    task.spec.control_groups = parent;
    const auto started = driver_.start(task.spec, exit_.callback());
    ASSERT_TRUE(started.has_value()) << started.error().message;
    handle_ = started->handle;
    const pid_t stranger = ::fork();
    if (stranger == 0) {
        ::pause();
        ::_exit(0);
    }
    std::vector<std::string> inner;
    for (const auto& folder : folders()) {
        if (folder.ends_with("/share")) continue;
        inner.push_back(folder + "/a/b");
        ASSERT_TRUE(make_directories(inner.back()).has_value());
    }
    ASSERT_TRUE(Cgroup{inner}.take(stranger).has_value());
    ASSERT_TRUE(driver_.destroy(started->handle).has_value());
    int status = 0;
    EXPECT_TRUE(eventually([&] { return ::waitpid(stranger, &status, WNOHANG) == stranger; }));
    for (const auto& folder : inner) {
        const std::string own = folder.substr(0, folder.size() - 4);
        EXPECT_TRUE(eventually([&] { return !std::filesystem::exists(own); })) << own;
    }
}

// Fakes the cgroup v2 files that the code writes, in a temporary directory.
class CgroupV2 : public testing::Test {
protected:
    void SetUp() override {
        put("/proc/self", "cgroup", "0::/pods/one/drover.service\n");
        put(groups, "cgroup.controllers", "cpuset cpu memory pids\n");
        for (const char* folder : {"", "/pods", "/pods/one", "/pods/one/a", "/pods/one/a/b",
                                   "/pods/one/a/b/share", "/pods/one/a/b/reserve"}) {
            put(groups + folder, "cgroup.subtree_control", "");
        }
        for (const char* file : {"cpu.weight", "cpu.max", "memory.max", "memory.low", "pids.max"}) {
            put(groups + "/pods/one/a/b/share/x", file, "");
        }
    }
    void put(const std::string& folder, const std::string& file, const std::string& text) {
        ASSERT_TRUE(make_directories(root_.path() + folder).has_value());
        ASSERT_TRUE(replace_file(root_.path() + folder, file, text, Durability::process_crash));
    }
    std::string value(const std::string& path) const {
        return content_of(root_.path() + groups + path);
    }

    const std::string groups = "/sys/fs/cgroup";
    TemporaryDirectory root_;
};

TEST_F(CgroupV2, ControllersAreEnabledAtEveryLevel) {
    ASSERT_TRUE(CgroupTree("a/b", root_.path()).check().has_value());
    for (const char* folder : {"", "/pods", "/pods/one", "/pods/one/a", "/pods/one/a/b"}) {
        EXPECT_NE(value(std::string{folder} + "/cgroup.subtree_control"), "") << folder;
    }
}

TEST_F(CgroupV2, WeightsAreInProportion) {
    const auto weight_of = [&](std::int64_t mhz) {
        CgroupLimits limits;
        limits.cpu_mhz = mhz;
        const auto made = CgroupTree("a/b", root_.path()).make("x", limits);
        EXPECT_TRUE(made.has_value()) << made.error().message;
        const double weight = std::atof(value("/pods/one/a/b/share/x/cpu.weight").c_str());
        put(groups + "/pods/one/a/b/share/x", "cpu.weight", "");
        return weight;
    };
    EXPECT_NEAR(weight_of(1000) / weight_of(200), 5, 0.25);
    EXPECT_NEAR(weight_of(4000) / weight_of(1000), 4, 0.2);
    EXPECT_GE(weight_of(1), 1);
    EXPECT_LE(weight_of(100'000'000), 10'000);
}

TEST(AboveUnits, StopsAtTheFirstSystemdUnit) {
    EXPECT_EQ(above_units("/system.slice/drover.service"), "");
    EXPECT_EQ(above_units("/kubepods/pod1/abc"), "/kubepods/pod1/abc");
    EXPECT_EQ(above_units("/lxc/one/user.slice/user-0.slice"), "/lxc/one");
    EXPECT_EQ(above_units("/"), "");
}

}  // namespace
}  // namespace drover::drivers
