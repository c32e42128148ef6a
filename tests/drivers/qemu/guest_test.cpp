// On a cgroup v1 host, runs the cgroup tests again in a small virtual machine that has cgroup v2.
#include "tests/e2e/harness/guest.hpp"
#include "drivers/shared/os/host_program.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

constexpr const char* script = R"sh(
tests --gtest_filter='CgroupTest.*:CgroupMissing.*' 2>&1
# As in a container: the tests and a bystander are in the group that is to hold those of tasks.
mkdir /sys/fs/cgroup/pod; echo $$ > /sys/fs/cgroup/pod/cgroup.procs; sleep 1000 &
tests --gtest_filter='CgroupTest.ATask*' 2>&1
)sh";

TEST(Guest, LimitsAreEnforcedWithCgroupV2) {
    if (::access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0) {
        GTEST_SKIP() << "this machine has that version itself";
    }
    if (const std::string why = guest::why_not(); !why.empty()) GTEST_SKIP() << why;
    const TemporaryDirectory folder;
    guest::Guest machine{folder.path()};
    machine.add(real_path("/proc/self/exe"), "/bin/tests");
    machine.add(DROVER_EXECUTOR, DROVER_EXECUTOR);
    const std::string console = machine.run(script);
    const auto passed = console.find("[  PASSED  ]");
    ASSERT_NE(passed, std::string::npos) << console;
    EXPECT_NE(console.find("[  PASSED  ]", passed + 1), std::string::npos) << console;
    EXPECT_FALSE(console.contains("[  SKIPPED ]")) << console;
    EXPECT_FALSE(console.contains("[  FAILED  ]")) << console;
}

}  // namespace
}  // namespace drover::drivers
