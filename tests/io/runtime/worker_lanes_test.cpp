// Tests the lanes of a WorkerPool and the queue wait time that the pool reports.
#include <gtest/gtest.h>

#include <future>

#include "io/runtime/worker_pool.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

TEST(WorkerLanes, a_lane_takes_one_thread_and_leaves_the_other_to_common_work) {
    std::promise<void> release;
    const std::shared_future<void> released = release.get_future().share();
    Collected<int> begun;
    WorkerPool pool{{2, 4096}};
    const auto blocking = [&](int number) {
        return [&begun, released, number] {
            begun.add(number);
            released.wait();
        };
    };
    EXPECT_TRUE(pool.offer_in_lane(1, blocking(1), 0));
    EXPECT_TRUE(pool.offer_in_lane(1, blocking(2), 3000));
    EXPECT_FALSE(pool.offer_in_lane(1, [] {}, 3000)) << "the lane's own queue is full";
    EXPECT_TRUE(begun.wait_for_count(1));
    EXPECT_EQ(pool.longest_wait(), Duration::zero()) << "work in a lane may wait";
    EXPECT_TRUE(pool.offer(blocking(3), 3000));
    EXPECT_TRUE(begun.wait_for_count(2));
    EXPECT_EQ(begun.values(), (std::vector{1, 3}));
    EXPECT_TRUE(pool.offer(blocking(4), 0));
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
    EXPECT_GT(pool.longest_wait(), Duration::zero());
    release.set_value();
    EXPECT_TRUE(begun.wait_for_count(4));
}

}  // namespace
}  // namespace drover::io
