// Tests the order, the timers, the watches and the shutdown of a strand, and the pool below it.
#include "io/runtime/strand.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <latch>
#include <numeric>
#include <vector>

#include "io/runtime/blocking_pool.hpp"
#include "io/runtime/shared_instance.hpp"

namespace drover::io {
namespace {

// Returns when all that was posted before has run.
void flush(Strand& strand) {
    std::promise<void> reached;
    strand.post([&] { reached.set_value(); });
    reached.get_future().wait();
}

TEST(Strand, runs_tasks_in_order_while_another_strand_is_blocked) {
    std::promise<void> release;
    Strand blocked;
    blocked.post([&] { release.get_future().wait(); });
    std::vector<int> seen;
    Strand strand;
    for (int i = 0; i < 1000; ++i) strand.post([&seen, i] { seen.push_back(i); });
    flush(strand);
    release.set_value();
    std::vector<int> expected(1000);
    std::iota(expected.begin(), expected.end(), 0);
    EXPECT_EQ(seen, expected);
}

TEST(Strand, a_timer_that_is_due_but_has_not_run_can_be_cancelled) {
    std::atomic<bool> has_fired{false};
    std::promise<void> later;
    Strand other;
    Strand strand;
    strand.post([&] {
        const Strand::Timer timer = strand.after({}, [&] { has_fired = true; });
        other.after(std::chrono::milliseconds{1}, [&] { later.set_value(); });
        later.get_future().wait();
        strand.cancel(timer);
    });
    flush(strand);
    flush(strand);
    EXPECT_FALSE(has_fired);
}

TEST(Strand, a_watch_repeats_while_the_descriptor_is_ready_and_leaves_it_open) {
    const int counter = ::eventfd(3, EFD_CLOEXEC | EFD_SEMAPHORE);
    std::latch calls{3};
    Strand strand;
    ASSERT_TRUE(strand.watch(counter, Strand::readable, [&](Strand::Events ready) {
        eventfd_t one = 0;
        EXPECT_TRUE(ready.can_read && !ready.can_write);
        EXPECT_EQ(::eventfd_read(counter, &one), 0);
        calls.count_down();
    }));
    calls.wait();
    strand.stop();
    EXPECT_EQ(::close(counter), 0);
    EXPECT_FALSE(Strand{}.watch(-1, Strand::readable, {}));
}

TEST(Strand, stop_waits_for_the_running_task_and_drops_the_others) {
    std::promise<void> begun;
    std::atomic<int> finished{0};
    auto strand = std::make_unique<Strand>();
    const auto post = strand->poster();
    const auto held = std::make_shared<int>();
    post([&] {
        begun.set_value();
        // A stopped strand drops a task at once.
        for (auto probe = std::make_shared<int>();; probe = std::make_shared<int>()) {
            post([probe, &finished] { finished += 100; });
            if (probe.use_count() == 1) break;
            std::this_thread::sleep_for(std::chrono::microseconds{100});
        }
        ++finished;
    });
    begun.get_future().wait();
    strand->after(std::chrono::hours{1}, [held] {});
    strand.reset();
    EXPECT_EQ(finished, 1);
    EXPECT_EQ(held.use_count(), 1);
}

TEST(Strand, may_be_destroyed_by_its_own_task) {
    std::promise<void> destroyed;
    const Strand keeps_the_pool;
    auto strand = std::make_unique<Strand>();
    strand->poster()([&] {
        strand.reset();
        destroyed.set_value();
    });
    destroyed.get_future().wait();
    EXPECT_EQ(strand, nullptr);
}

bool runs_a_task_without_a_free_thread() {
    std::promise<void> release;
    const std::shared_future<void> released = release.get_future();
    const auto pool = shared_instance<BlockingPool>();
    while (pool->try_run([released] { released.wait(); })) {
    }
    bool has_run = false;
    Strand strand;
    strand.post([&] { has_run = true; });
    flush(strand);
    release.set_value();
    return has_run;
}

// The test has a process of its own, because the loop stays afterwards.
TEST(Strand, runs_its_tasks_while_the_pool_has_no_thread_left) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    EXPECT_EXIT(::_exit(runs_a_task_without_a_free_thread() ? 0 : 1), testing::ExitedWithCode(0),
                "");
}

TEST(BlockingPool, grows_to_its_limit_and_shrinks_to_one_thread) {
    std::latch begun{3};
    std::latch release{1};
    std::latch done{10};
    BlockingPool pool{3, std::chrono::milliseconds{5}};
    for (int i = 0; i < 10; ++i) {
        pool.run([&, i] {
            if (i < 3) begun.count_down();
            release.wait();
            done.count_down();
        });
    }
    begun.wait();
    EXPECT_EQ(pool.threads(), 3U);
    release.count_down();
    done.wait();
    while (pool.threads() > 1) std::this_thread::sleep_for(std::chrono::milliseconds{1});
    std::promise<void> ran;
    pool.run([&] { ran.set_value(); });
    ran.get_future().wait();
}

}  // namespace
}  // namespace drover::io
