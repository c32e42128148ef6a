// Tests which crashes of the agent are attributed to an allocation.
#include "agent/client/task_dir/crash_log.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <thread>

#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

const Uuid allocation = *Uuid::from_text("11111111-2222-3333-4444-555555555555");

class CrashLog : public testing::Test {
protected:
    // Runs `work` in a child process that has opened the crash log. The child is expected to die.
    void die_of(void (*work)()) const {
        const pid_t child = ::fork();
        if (child == 0) {
            const rlimit no_core{0, 0};
            ::setrlimit(RLIMIT_CORE, &no_core);
            (void)open_crash_log(folder_.path(), {"boot", 7});
            work();
            ::_exit(0);
        }
        int status = 0;
        ASSERT_EQ(::waitpid(child, &status, 0), child);
        ASSERT_NE(status, 0);
    }
    [[nodiscard]] std::vector<Uuid> crashes(const OomCount& now = {"boot", 7}) const {
        return open_crash_log(folder_.path(), now);
    }

private:
    const io::TemporaryDirectory folder_;
};

int recurse(const volatile char* outer, int left) {
    volatile char frame[512] = {};
    frame[0] = *outer;
    return left == 0 ? 0 : recurse(frame, left - 1) + frame[0];
}

TEST_F(CrashLog, an_abort_and_a_stack_overflow_count) {
    die_of([] {
        const CrashScope working{allocation, CrashScope::Memory::large};
        std::abort();
    });
    EXPECT_EQ(crashes({"boot", 8}), std::vector{allocation});
#ifdef __SANITIZE_ADDRESS__
    GTEST_SKIP() << "AddressSanitizer would report the deliberate stack overflow";
#endif
    die_of([] {
        std::thread{[] {
            const CrashScope working{allocation};
            const char first = 1;
            ::_exit(recurse(&first, INT32_MAX) == -1 ? 1 : 0);
        }}.join();
    });
    EXPECT_EQ(crashes(), (std::vector{allocation, allocation}));
}

TEST_F(CrashLog, a_crash_of_other_work_does_not_count) {
    die_of([] {
        const CrashScope working{allocation};
        std::thread{[] { std::abort(); }}.join();
    });
    die_of([] {
        {
            const CrashScope done{allocation, CrashScope::Memory::large};
        }
        std::abort();
    });
    EXPECT_TRUE(crashes({"boot", 8}).empty());
}

TEST_F(CrashLog, a_kill_counts_only_if_the_kernel_ran_out_of_memory) {
    const auto killed = [] {
        const CrashScope working{allocation, CrashScope::Memory::large};
        ::raise(SIGKILL);
    };
    die_of(killed);
    EXPECT_TRUE(crashes().empty());
    die_of(killed);
    EXPECT_TRUE(crashes({"next-boot", 8}).empty());
    die_of(killed);
    EXPECT_EQ(crashes({"boot", 8}), std::vector{allocation});
    EXPECT_EQ(crashes({"boot", 9}), std::vector{allocation});
}

}  // namespace
}  // namespace drover::agent
