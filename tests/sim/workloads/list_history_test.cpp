// Readers of one list are judged together: what one was told binds what the others may be told.
#include "sim/workloads/list_history.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

TEST(ListHistory, readers_may_skip_changes_and_be_told_the_same_twice) {
    ListHistory history;
    EXPECT_EQ(history.note(5, 50, 0), "");
    EXPECT_EQ(history.note(9, 90, 5), "");
    EXPECT_EQ(history.note(9, 90, 9), "");
    EXPECT_EQ(history.newest(), 9U);
}

TEST(ListHistory, one_index_stands_for_one_content) {
    ListHistory history;
    EXPECT_EQ(history.note(5, 50, 0), "");
    EXPECT_NE(history.note(5, 51, 0), "") << "a change that raised no index";
}

TEST(ListHistory, nobody_who_asks_for_the_present_is_told_the_past) {
    ListHistory history;
    EXPECT_EQ(history.note(5, 50, 0), "");
    EXPECT_EQ(history.note(9, 90, 0), "");
    EXPECT_EQ(history.note(5, 50, 5), "") << "it was asked for before anybody knew more";
    EXPECT_NE(history.note(5, 50, 9), "");
    EXPECT_EQ(history.note(5, 50, 0), "") << "an old answer would do";
}

}  // namespace
}  // namespace drover::sim
