// Tests recovery of a follower that loses power at any moment: between a batch and its durability
// mark, with an older mark, or inside a batch. Recovery must keep every acknowledged entry or
// report the loss. A log that is shorter only because a leader replaced its tail must count as
// healthy.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/base/prng.hpp"
#include "engine/raft/log.hpp"
#include "engine/raft/raft.hpp"
#include "tests/engine/storage/store.hpp"

namespace drover::storage {
namespace {

using raft::Entry;
using raft::EntryId;
using raft::Index;
using raft::Term;

// A leader's or the follower's log, starting at index 1.
using Entries = std::vector<Entry>;

bool holds(const Entries& log, EntryId id) {
    return id.index.value() <= log.size() && log[id.index.value() - 1].term == id.term;
}

std::size_t agreement(const Entries& a, const Entries& b) {
    std::size_t same = 0;
    while (same < std::min(a.size(), b.size()) && a[same].term == b[same].term) ++same;
    return same;
}

struct Batch {
    KvBatch changes;
    std::optional<EntryId> mark;  // written after the batch is durable; empty for a compaction
    bool replaces = false;
    Entries log;            // the follower's log after this batch
    std::size_t fresh = 0;  // how many trailing entries this batch added
};

// The batches that a follower writes under leaders whose logs differ as much as Raft allows.
class History {
public:
    explicit History(std::uint64_t seed) : prng_{seed}, log_{raft::DurableState{}} {
        for (std::uint64_t term = 1; term <= 6; ++term) follow(elect(Term{term}));
    }
    [[nodiscard]] const std::vector<Batch>& batches() const { return batches_; }

private:
    // Builds a new leader's log: all committed entries, some uncommitted ones of an earlier leader,
    // and its own.
    Entries elect(Term term) {
        std::vector<const Entries*> fit;
        for (const Entries& one : leaders_) {
            if (agreement(one, committed_) == committed_.size()) fit.push_back(&one);
        }
        Entries log;
        if (!fit.empty()) log = *fit[prng_.below(fit.size())];
        log.resize(committed_.size() + prng_.below(log.size() - committed_.size() + 1));
        for (std::uint64_t own = 1 + prng_.below(4); own > 0; --own) {
            log.push_back({term, Index{log.size() + 1}, raft::EntryKind::normal,
                           std::make_shared<const std::string>("data")});
        }
        leaders_.push_back(log);
        return log;
    }

    // Replicates from this leader until its term ends.
    void follow(const Entries& leader) {
        for (std::uint64_t turn = prng_.below(5); turn > 0; --turn) {
            const std::size_t same = agreement(leader, held_);
            const std::size_t end = std::min<std::size_t>(leader.size(), same + 1 + prng_.below(3));
            const EntryId before = same == 0 ? EntryId{} : leader[same - 1].id();
            const Entries sent{leader.begin() + static_cast<long>(same),
                               leader.begin() + static_cast<long>(end)};
            ASSERT_TRUE(log_.merge(before, sent));
            if (!sent.empty()) {
                held_.resize(same);
                held_.insert(held_.end(), sent.begin(), sent.end());
            }
            if (prng_.chance(2, 3)) write(leader.back().term);
        }
        write(leader.back().term);
        // Sometimes the leader's whole log commits. The follower commits its part, and may compact.
        if (!prng_.chance(1, 4)) return;
        committed_ = leader;
        const Index known{agreement(leader, held_)};
        log_.commit_to(known);
        if (known != Index{} && prng_.chance(1, 2)) {
            batches_.push_back({encode_compaction(known), {}, false, held_, 0});
        }
    }

    void write(Term term) {
        if (!log_.has_unwritten()) return;
        raft::WriteLog write;
        log_.take_unwritten(write);
        write.hard = raft::HardState{term, std::nullopt, log_.committed()};
        batches_.push_back(
            {encode(write), last_of(write), write.replaces_tail, held_, write.entries.size()});
    }

    Prng prng_;
    raft::Log log_;
    Entries held_;
    Entries committed_;
    std::vector<Entries> leaders_;
    std::vector<Batch> batches_;
};

Store store_after(const std::vector<Batch>& batches, std::size_t count) {
    Store store;
    for (std::size_t i = 0; i < count; ++i) store.write(batches[i].changes);
    return store;
}

void expect_log(const RecoveredState& state, const Entries& log) {
    const EntryId end =
        state.raft.entries.empty() ? state.raft.base : state.raft.entries.back().id();
    EXPECT_EQ(end, log.empty() ? EntryId{} : log.back().id());
}

constexpr std::uint64_t histories = 2000;

TEST(ReplacedEnd, a_healthy_server_starts_however_old_its_mark_is) {
    std::size_t shorter = 0;
    for (std::uint64_t seed = 1; seed <= histories; ++seed) {
        const History history{seed};
        const auto& batches = history.batches();
        for (std::size_t durable = 1; durable <= batches.size(); ++durable) {
            const Store store = store_after(batches, durable);
            for (std::size_t marked = 0; marked < durable; ++marked) {
                const auto& mark = batches[marked].mark;
                const auto state = store.recover(mark);
                ASSERT_TRUE(state) << "seed " << seed << ", batch " << durable << ", mark of "
                                   << marked + 1 << ": " << state.error().message;
                expect_log(*state, batches[durable - 1].log);
                if (!mark) continue;
                const EntryId end = batches[durable - 1].log.back().id();
                shorter += end.index < mark->index && end.term <= mark->term ? 1 : 0;
            }
        }
    }
    EXPECT_GT(shorter, 100U) << "older entries should replace newer ones now and then";
}

// The store has lost its last batches, which the mark refers to. Two losses are undetectable: an
// entry that had been written and replaced before, and entries that had replaced those of a later
// term, which then reappear.
TEST(ReplacedEnd, missing_acknowledged_entries_are_detected) {
    std::size_t noticed = 0;
    for (std::uint64_t seed = 1; seed <= histories; ++seed) {
        const auto batches = History{seed}.batches();
        for (std::size_t left = 1; left < batches.size(); ++left) {
            const Entries& log = batches[left - 1].log;
            const Store store = store_after(batches, left);
            for (std::size_t marked = left; marked < batches.size(); ++marked) {
                const auto& mark = batches[marked].mark;
                if (!mark || holds(log, *mark) || log.back().term > mark->term) continue;
                const auto first = batches.begin();
                if (std::any_of(first, first + static_cast<long>(left),
                                [&](const Batch& one) { return one.mark == mark; })) {
                    continue;
                }
                const auto state = store.recover(mark);
                ASSERT_FALSE(state)
                    << "seed " << seed << ", " << left << " batches left, mark of " << marked + 1;
                ++noticed;
            }
        }
    }
    EXPECT_GT(noticed, histories);
}

// Some entries of the last batch are damaged. The batch was never acknowledged.
TEST(ReplacedEnd, a_batch_that_is_torn_inside_is_cut_and_nothing_else_is) {
    std::size_t replacing = 0;
    for (std::uint64_t seed = 1; seed <= histories; ++seed) {
        const auto batches = History{seed}.batches();
        Prng prng{seed};
        for (std::size_t torn = 1; torn < batches.size(); ++torn) {
            const Batch& last = batches[torn];
            if (last.fresh == 0 || !batches[torn - 1].mark) continue;
            Store store = store_after(batches, torn + 1);
            const std::size_t good = last.log.size() - 1 - prng.below(last.fresh);
            for (std::size_t bad = good; bad < last.log.size(); ++bad) store.damage(bad + 1);
            const auto state = store.recover(batches[torn - 1].mark);
            if (!last.replaces) {
                ASSERT_TRUE(state) << "seed " << seed << ": " << state.error().message;
            }
            if (!state) continue;  // recovery stops if this looks like bit rot
            replacing += last.replaces ? 1 : 0;
            expect_log(*state, {last.log.begin(), last.log.begin() + static_cast<long>(good)});
        }
    }
    EXPECT_GT(replacing, 100U);
}

// The log that a leader's snapshot replaces may have been longer than the snapshot.
TEST(ReplacedEnd, an_installed_snapshot_may_end_before_the_mark) {
    raft::WriteLog before;
    before.hard = raft::HardState{Term{4}, std::nullopt, Index{}};
    for (std::uint64_t i = 1; i <= 20; ++i) before.entries.push_back({Term{4}, Index{i}, {}, {}});
    const raft::SnapshotMeta meta{Index{15}, Term{3}, {{raft::RaftId{1}}, {}, {}, {}, false}};
    raft::WriteLog installed;
    installed.hard = raft::HardState{Term{5}, std::nullopt, Index{15}};
    installed.log_start = meta.id();
    installed.snapshot = raft::Snapshot{meta, {}};
    Store store;
    store.write(encode(before));
    store.write(encode(installed));
    const auto state = store.recover(last_of(before));
    ASSERT_TRUE(state) << state.error().message;
    EXPECT_EQ(state->raft.base, meta.id());
}

}  // namespace
}  // namespace drover::storage
