#include "io/runtime/poller.hpp"

#include <gtest/gtest.h>

#include <atomic>

namespace drover::agent {
namespace {

using namespace std::chrono_literals;

template <class Wanted>
bool eventually(Wanted wanted) {
    for (int i = 0; i < 3000 && !wanted(); ++i) std::this_thread::sleep_for(10ms);
    return wanted();
}

TEST(Poller, repeats_until_the_callback_returns_nullopt) {
    Poller rounds;
    std::atomic<int> often = 0, once = 0;
    const auto first = rounds.begin([&]() -> std::optional<Duration> {
        ++often;
        return 1ms;
    });
    const auto second = rounds.begin([&]() -> std::optional<Duration> {
        ++once;
        return std::nullopt;
    });
    EXPECT_TRUE(eventually([&] { return often > 20; }));
    second->soon();
    EXPECT_TRUE(eventually([&] { return often > 40; }));
    EXPECT_EQ(once, 1);
}

TEST(Poller, soon_triggers_an_immediate_call) {
    Poller rounds;
    std::atomic<int> looks = 0;
    const auto turn = rounds.begin([&]() -> std::optional<Duration> {
        ++looks;
        return 1h;
    });
    for (int told = 1; told < 50; ++told) {
        ASSERT_TRUE(eventually([&] { return looks >= told; }));
        turn->soon();
    }
}

TEST(Poller, destroying_a_handle_waits_for_the_running_call) {
    Poller rounds;
    for (int i = 0; i < 20; ++i) {
        std::atomic<bool> runs = false;
        auto turn = rounds.begin([&runs]() -> std::optional<Duration> {
            runs = true;
            std::this_thread::sleep_for(5ms);
            runs = false;
            return Duration{0};
        });
        ASSERT_TRUE(eventually([&] { return runs.load(); }));
        turn.reset();
        EXPECT_FALSE(runs);
    }
}

TEST(Poller, a_handle_may_outlive_the_poller) {
    std::unique_ptr<Poller::Handle> turn;
    {
        Poller rounds;
        turn = rounds.begin([]() -> std::optional<Duration> { return 1ms; });
    }
    turn->soon();
}

}  // namespace
}  // namespace drover::agent
