// Tests the order in which health probes start.
#include "engine/client/services/probe_queue.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace drover::client {
namespace {

TEST(ProbeQueue, serves_lanes_round_robin_within_limits_and_drops_overdue_probes) {
    using Ids = std::vector<ProbeQueue::Id>;
    ProbeQueue queue{{.all = 3, .per_lane = 2}};
    ProbeQueue::Id last = 0;
    for (const char* lane : {"a", "a", "a", "a", "b", "b"})
        EXPECT_FALSE(queue.add({}, lane, ++last));
    const auto all_that_start = [&] {
        Ids started;
        while (const auto next = queue.take()) started.push_back(*next);
        return started;
    };
    EXPECT_EQ(all_that_start(), (Ids{1, 5, 2}));
    queue.release("b");
    EXPECT_EQ(all_that_start(), Ids{6});
    queue.release("b");
    EXPECT_EQ(all_that_start(), Ids{});
    EXPECT_EQ(queue.add(Instant{} + std::chrono::seconds{31}, "a", ++last), 3U);
}

}  // namespace
}  // namespace drover::client
