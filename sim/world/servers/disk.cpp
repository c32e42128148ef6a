#include "sim/world/servers/disk.hpp"

#include <utility>
#include <variant>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/storage/layout.hpp"
#include "engine/storage/recovery.hpp"
#include "engine/storage/snapshot_choice.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t snapshots_kept = 2;

}  // namespace

void Disk::begin(const raft::WriteLog& write) {
    unsynced_.push_back(
        Batch{write.write, storage::encode(write), write.snapshot, storage::last_of(write)});
}

void Disk::begin(raft::WriteId write, storage::KvBatch changes,
                 std::optional<raft::Snapshot> snapshot) {
    mark_.reset();  // the boundary to other releases has none
    unsynced_.push_back(Batch{write, std::move(changes), std::move(snapshot)});
}

std::optional<raft::Entry> Disk::entry(raft::Index index) const {
    const std::string key = storage::log_key(index);
    const auto read = [&](const std::string& value) -> std::optional<raft::Entry> {
        auto entry = storage::decode_entry(key, value);
        return entry ? std::optional{std::move(*entry)} : std::nullopt;
    };
    for (auto batch = unsynced_.rbegin(); batch != unsynced_.rend(); ++batch) {
        for (const auto& change : batch->changes.changes()) {
            const auto* const put = std::get_if<storage::KvBatch::Put>(&change);
            if (put != nullptr && put->key == key) return read(put->value);
        }
        if (batch->snapshot && index <= batch->snapshot->meta.index) return std::nullopt;
    }
    const auto stored = durable_.find(key);
    return stored == durable_.end() ? std::nullopt : read(stored->second);
}

raft::WriteId Disk::finish() {
    ENSURE(!unsynced_.empty());
    Batch batch = std::move(unsynced_.front());
    unsynced_.pop_front();
    const raft::WriteId write = batch.write;
    if (batch.last) mark_ = batch.last;
    apply(std::move(batch));
    return write;
}

void Disk::apply(Batch batch) {
    if (batch.snapshot) save_snapshot(std::move(*batch.snapshot));
    apply(std::move(batch.changes));
}

void Disk::apply(storage::KvBatch changes) {
    for (auto& change : std::move(changes).take_changes()) {
        std::visit(Match{[&](storage::KvBatch::Put& one) {
                             durable_.insert_or_assign(std::move(one.key), std::move(one.value));
                         },
                         [&](storage::KvBatch::Erase& one) { durable_.erase(one.key); },
                         [&](storage::KvBatch::EraseRange& one) {
                             const auto first = durable_.lower_bound(one.first);
                             const auto end =
                                 one.end.empty() ? durable_.end() : durable_.lower_bound(one.end);
                             durable_.erase(first, end);
                         }},
                   change);
    }
}

void Disk::compact(raft::Index through) { apply(storage::encode_compaction(through)); }

void Disk::save_snapshot(raft::Snapshot snapshot) {
    const auto newest = this->snapshot();
    if (newest && newest->meta.index >= snapshot.meta.index) return;
    snapshots_.insert(snapshots_.begin(),
                      {std::make_shared<const raft::Snapshot>(std::move(snapshot))});
    if (snapshots_.size() > snapshots_kept) snapshots_.pop_back();
}

bool Disk::damage_snapshot() {
    if (!snapshots_.empty()) snapshots_.front().is_damaged = true;
    return !snapshots_.empty();
}

bool Disk::repair_snapshots() {
    bool was_damaged = false;
    for (SnapshotFile& file : snapshots_) was_damaged |= std::exchange(file.is_damaged, false);
    return was_damaged;
}

void Disk::crash(Persist persist, Prng& prng) {
    std::uint64_t kept = 0;
    if (persist == Persist::all) kept = unsynced_.size();
    if (persist == Persist::any) kept = prng.below(unsynced_.size() + 1);
    keep_unsynced(kept);
}

void Disk::keep_unsynced(std::uint64_t kept) {
    for (std::uint64_t i = 0; i < kept && i < unsynced_.size(); ++i) apply(std::move(unsynced_[i]));
    unsynced_.clear();
}

Result<server::DurableState> Disk::recover(std::size_t& set_aside) {
    if (is_unreadable_) return fail(Errc::corrupt, "raft store: input/output error");
    storage::Recovery recovery;
    for (const auto& [key, value] : durable_) {
        if (auto fed = recovery.feed(key, value); !fed) return tl::unexpected{fed.error()};
    }
    auto recovered = recovery.finish(mark_);
    if (!recovered) return tl::unexpected{recovered.error()};
    apply(recovered->repair);
    server::DurableState durable;
    durable.raft = std::move(recovered->raft);
    storage::SnapshotChoice choice{"snapshots"};
    for (const SnapshotFile& file : snapshots_) {
        raft::SharedBytes bytes = file.content->data;
        if (file.is_damaged) {
            std::string damaged = *bytes;
            damaged[damaged.size() / 2] ^= 1;
            bytes = std::make_shared<const std::string>(std::move(damaged));
        }
        if (choice.offer(std::to_string(file.content->meta.index.value()), bytes)) break;
    }
    const auto chosen = choice.finish(durable.raft.base.index);
    if (!chosen) return tl::unexpected{chosen.error()};
    set_aside = chosen->damaged;
    snapshots_.erase(snapshots_.begin(),
                     snapshots_.begin() + static_cast<std::ptrdiff_t>(set_aside));
    if (const auto& snapshot = chosen->snapshot) {
        durable.raft.snapshot = snapshot->meta;
        durable.snapshot_bytes = snapshot->data;
    }
    return durable;
}

}  // namespace drover::sim
