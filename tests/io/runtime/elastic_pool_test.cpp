// Tests that hung work in an ElasticPool does not block other work.
#include "io/runtime/elastic_pool.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

namespace drover::agent {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

template <class Condition>
bool eventually(Condition condition) {
    const auto deadline = std::chrono::steady_clock::now() + seconds{60};
    while (!condition()) {
        if (std::chrono::steady_clock::now() > deadline) return false;
        std::this_thread::sleep_for(milliseconds{1});
    }
    return true;
}

TEST(ElasticPool, grows_when_all_threads_hang_and_shrinks_afterwards) {
    ElasticPool threads{2, milliseconds{5}};
    std::promise<void> answer;
    const auto hangs = answer.get_future().share();
    std::atomic<int> hanging{0};
    std::atomic<int> done{0};
    for (int i = 0; i < 7; ++i) {
        threads.deliver([&, hangs] {
            ++hanging;
            hangs.wait();
        });
    }
    for (int i = 0; i < 100; ++i) threads.deliver([&] { ++done; });
    EXPECT_TRUE(eventually([&] { return done == 100; }));
    EXPECT_EQ(hanging, 7);
    answer.set_value();
    EXPECT_TRUE(eventually([&] { return threads.threads() == 0; }));
    threads.deliver([&] { ++done; });
    EXPECT_TRUE(eventually([&] { return done == 101; }));
}

TEST(ElasticPool, starts_that_hang_take_few_threads_and_hold_up_no_other_lane_or_owner) {
    using Lane = ElasticPool::Lane;
    std::atomic<int> hanging{0};
    std::atomic<int> done{0};
    ElasticPool threads{1, milliseconds{1}, {{{1, 1}, {1, 1}, {5, 3}}}};
    std::promise<void> answer;
    const auto hang = [&, hangs = answer.get_future().share()] {
        ++hanging;
        hangs.wait();
    };
    for (int i = 0; i < 100; ++i) threads.deliver(Lane::starts, "a", hang);
    threads.deliver(Lane::starts, "b", [&] { ++done; });
    EXPECT_TRUE(eventually([&] { return done == 1 && hanging == 3; }));
    for (int i = 0; i < 100; ++i) threads.deliver(Lane::starts, "b", hang);
    EXPECT_TRUE(eventually([&] { return hanging == 5; }));

    std::stop_source unwanted;
    threads.deliver(Lane::starts, "a", [&] { ++done; }, unwanted.get_token());
    threads.deliver(Lane::urgent, "", [&] { ++done; });
    threads.deliver([&] { ++done; });
    EXPECT_TRUE(eventually([&] { return done == 3; }));
    unwanted.request_stop();
    EXPECT_TRUE(eventually([&] { return done == 4; }));
    EXPECT_EQ(hanging, 5);
    EXPECT_LE(threads.threads(), 8U);
    answer.set_value();
    EXPECT_TRUE(eventually([&] { return hanging == 200; }));
}

TEST(ElasticPool, stop_finishes_running_work_and_drops_queued_work) {
    std::atomic<int> begun{0};
    std::atomic<int> done{0};
    {
        ElasticPool threads{1, seconds{60}};
        for (int i = 0; i < 3; ++i) {
            threads.deliver([&] {
                ++begun;
                std::this_thread::sleep_for(milliseconds{20});
                ++done;
            });
        }
        EXPECT_TRUE(eventually([&] { return begun == 1; }));
        threads.stop();
        threads.deliver([&] { ++begun; });
    }
    EXPECT_EQ(begun, done);
    EXPECT_LT(done, 3);
}

}  // namespace
}  // namespace drover::agent
