#include "io/net/interface_watch.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <cstdlib>
#include <future>

namespace drover::io {
namespace {

bool has(const Interfaces& interfaces, const char* ip) {
    return std::ranges::any_of(interfaces.addresses,
                               [&](const auto& one) { return one.ip == Ip::parse(ip); });
}

// The test runs in a private network namespace, which disappears with its thread.
TEST(InterfaceWatch, reports_a_new_address) {
    if (::geteuid() != 0) GTEST_SKIP() << "needs root, for a network of its own";
    std::thread{[] {
        ASSERT_EQ(::unshare(CLONE_NEWNET), 0);
        std::promise<Interfaces> told;
        bool has_told = false;
        const auto watch = InterfaceWatch::start(*read_interfaces(), [&](const Interfaces& now) {
            if (!has(now, "10.0.0.1") || std::exchange(has_told, true)) return;
            told.set_value(now);
        });
        ASSERT_TRUE(watch) << watch.error().message;
        ASSERT_EQ(std::system("ip link set lo up && ip addr add 10.0.0.1/24 dev lo"), 0);
        EXPECT_TRUE(has(told.get_future().get(), "127.0.0.1"));
    }}.join();
}

}  // namespace
}  // namespace drover::io
