// Tests when a leader sends its commit index without entries.
#include <gtest/gtest.h>

#include "tests/engine/raft/solo.hpp"

namespace drover::raft {
namespace {

class CommitNotice : public ::testing::Test {
protected:
    CommitNotice() {
        solo_.lead();
        solo_.acknowledge(2);
    }

    // Returns whether the commit of the last write was announced at once.
    bool write(int count, Duration pause) {
        for (int i = 0; i < count; ++i) {
            solo_.wait(pause);
            EXPECT_TRUE(solo_.raft.propose(solo_.now, text("x")));
            solo_.sync();
            EXPECT_TRUE(is_announced()) << "an append carries the commit index";
            solo_.acknowledge(2);
        }
        return is_announced();
    }

    bool is_announced() {
        const auto appends = solo_.take<MsgApp>(2);
        return !appends.empty() && appends.back().commit == solo_.raft.commit_index();
    }

    static constexpr Duration short_pause = CommitNotices::stream_gap / 5;
    Solo solo_{durable(1)};
};

TEST_F(CommitNotice, leaves_at_once_outside_a_stream) {
    EXPECT_TRUE(write(3, CommitNotices::stream_gap));
    EXPECT_TRUE(write(3, short_pause));
}

TEST_F(CommitNotice, waits_for_the_end_of_a_stream) {
    ASSERT_FALSE(write(8, short_pause));
    EXPECT_EQ(solo_.raft.next_deadline(), solo_.now + CommitNotices::stream_gap);
    solo_.wait(CommitNotices::stream_gap);
    EXPECT_TRUE(is_announced());
    EXPECT_GT(solo_.raft.next_deadline(), solo_.now + CommitNotices::stream_gap);
}

TEST_F(CommitNotice, does_not_keep_a_follower_waiting) {
    ASSERT_FALSE(write(8, short_pause));
    solo_.raft.expedite_commit(solo_.raft.last_index());
    solo_.drain();
    EXPECT_TRUE(is_announced());
    solo_.raft.expedite_commit(next(solo_.raft.last_index()));
    EXPECT_TRUE(write(1, short_pause));
    EXPECT_FALSE(write(1, short_pause));
}

}  // namespace
}  // namespace drover::raft
