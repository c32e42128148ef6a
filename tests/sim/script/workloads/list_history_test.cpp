// Tests that the responses to all readers of one list are checked against a single history.
#include "sim/script/workloads/list_history.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

TEST(ListHistory, readers_may_skip_changes_and_receive_the_same_index_twice) {
    ListHistory history;
    EXPECT_EQ(history.record(5, 50, 0), "");
    EXPECT_EQ(history.record(9, 90, 5), "");
    EXPECT_EQ(history.record(9, 90, 9), "");
    EXPECT_EQ(history.newest(), 9U);
}

TEST(ListHistory, an_index_always_has_the_same_content) {
    ListHistory history;
    EXPECT_EQ(history.record(5, 50, 0), "");
    EXPECT_NE(history.record(5, 51, 0), "") << "a change that raised no index";
}

TEST(ListHistory, a_consistent_read_never_returns_an_older_index) {
    ListHistory history;
    EXPECT_EQ(history.record(5, 50, 0), "");
    EXPECT_EQ(history.record(9, 90, 0), "");
    EXPECT_EQ(history.record(5, 50, 5), "") << "the read began before index 9 was returned";
    EXPECT_NE(history.record(5, 50, 9), "");
    EXPECT_EQ(history.record(5, 50, 0), "") << "this is a stale read";
}

}  // namespace
}  // namespace drover::sim
