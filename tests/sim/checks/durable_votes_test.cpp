// Tests the check that a server reports only votes and log entries that would survive a crash.
#include "sim/checks/raft/durable_votes.hpp"

#include <gtest/gtest.h>

#include "sim/world/servers/disk.hpp"

namespace drover::sim {
namespace {

using raft::Index, raft::RaftId, raft::Term;

void write(Disk& disk, raft::HardState hard, std::vector<raft::Entry> entries = {}) {
    raft::WriteLog log;
    log.hard = hard;
    log.entries = std::move(entries);
    disk.begin(log);
}

TEST(DurableVotes, a_vote_is_given_once_it_is_on_disk) {
    const raft::Message vote{RaftId{1}, RaftId{2}, Term{5}, raft::MsgVoteResp{true, {}}};
    Disk disk;
    write(disk, {Term{5}, RaftId{2}, {}});
    EXPECT_NE(unsynced_claim(disk, vote), "") << "it is written, but not synced";
    (void)disk.finish();
    EXPECT_EQ(unsynced_claim(disk, vote), "");
    const raft::Message other{RaftId{1}, RaftId{3}, Term{5}, raft::MsgVoteResp{true, {}}};
    EXPECT_NE(unsynced_claim(disk, other), "");
}

TEST(DurableVotes, an_entry_is_acknowledged_once_it_is_on_disk) {
    const raft::Message held{RaftId{1}, RaftId{2}, Term{5}, raft::MsgAppResp{Index{1}, {}}};
    Disk disk;
    write(disk, {Term{5}, {}, {}}, {{Term{5}, Index{1}, raft::EntryKind::normal, {}}});
    EXPECT_NE(unsynced_claim(disk, held), "");
    (void)disk.finish();
    EXPECT_EQ(unsynced_claim(disk, held), "");
}

TEST(DurableVotes, a_vote_never_changes_within_its_term) {
    Disk disk;
    write(disk, {Term{5}, RaftId{2}, {}});
    (void)disk.finish();
    EXPECT_EQ(changed_vote(disk, {Term{5}, RaftId{2}, Index{7}}), "");
    EXPECT_EQ(changed_vote(disk, {Term{6}, {}, {}}), "");
    EXPECT_NE(changed_vote(disk, {Term{5}, RaftId{3}, {}}), "");
    EXPECT_NE(changed_vote(disk, {Term{5}, {}, {}}), "");
}

}  // namespace
}  // namespace drover::sim
