// From which snapshot file a server starts.
#include "engine/storage/snapshot_choice.hpp"

#include <gtest/gtest.h>

#include "engine/storage/snapshot_file.hpp"

namespace drover::storage {
namespace {

SnapshotChoice::Bytes intact_file(std::uint64_t index) {
    SnapshotHeader header{"0.4.0", 1, {}};
    header.meta.index = raft::Index{index};
    header.meta.term = raft::Term{1};
    return std::make_shared<const std::string>(SnapshotWriter{header}.finish());
}

SnapshotChoice::Bytes damaged_file() { return std::make_shared<const std::string>("rotten"); }

TEST(SnapshotChoice, TakesTheNewestFileIfItIsIntact) {
    SnapshotChoice choice{"snapshots"};
    EXPECT_FALSE(choice.finish({}).value().snapshot);
    EXPECT_TRUE(choice.offer("new", intact_file(20)));
    const ChosenSnapshot chosen = choice.finish(raft::Index{20}).value();
    EXPECT_EQ(chosen.snapshot.value().meta.index, raft::Index{20});
    EXPECT_EQ(chosen.damaged, 0U);
    EXPECT_TRUE(chosen.notes.empty());
}

TEST(SnapshotChoice, FallsBackOnlyIfTheLogReachesTheOlderFile) {
    SnapshotChoice choice{"snapshots"};
    EXPECT_FALSE(choice.offer("new", damaged_file()));
    EXPECT_TRUE(choice.offer("old", intact_file(10)));
    const ChosenSnapshot chosen = choice.finish(raft::Index{10}).value();
    EXPECT_EQ(chosen.snapshot.value().meta.index, raft::Index{10});
    EXPECT_EQ(chosen.damaged, 1U);
    EXPECT_TRUE(chosen.notes.at(0).starts_with("snapshots/new: "));

    const auto refused = choice.finish(raft::Index{11});
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().message.contains("the log begins after entry 11"));
}

TEST(SnapshotChoice, NamesEveryDefectIfNoFileCanBeLoaded) {
    SnapshotChoice choice{"snapshots"};
    EXPECT_FALSE(choice.offer("new", damaged_file()));
    EXPECT_FALSE(choice.offer("old", fail(Errc::internal, "input/output error")));
    const auto refused = choice.finish({});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, Errc::corrupt);
    EXPECT_TRUE(refused.error().message.contains("snapshots/new: "));
    EXPECT_TRUE(refused.error().message.contains("snapshots/old: input/output"));
}

}  // namespace
}  // namespace drover::storage
