// The disk of one simulated server: an ordered store with atomic batches, and snapshot files.
// A batch is durable when its sync completes; a crash before that loses it. Batches complete in the
// order in which they were written.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "engine/storage/kv_batch.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class Disk {
public:
    // Begins a batch. finish() is to be called once for each, in order, when its sync is done.
    void begin(const raft::WriteLog& write);
    // As another release has laid it out.
    void begin(raft::WriteId write, storage::KvBatch changes,
               std::optional<raft::Snapshot> snapshot);
    // The oldest begun batch is durable now.
    raft::WriteId finish();
    // Not synced by anybody: what a crash leaves of it does not matter to the protocol.
    void compact(raft::Index through);
    void change(storage::KvBatch changes) { apply(std::move(changes)); }
    void save_snapshot(raft::Snapshot snapshot);

    // Loses what was not synced, or keeps a part of it, as real disks may.
    void crash(Persist persist, Prng& prng);

    // Written, if not synced; none where it is not there, or cannot be read.
    [[nodiscard]] std::optional<raft::Entry> entry(raft::Index index) const;
    [[nodiscard]] const std::map<std::string, std::string, std::less<>>& records() const {
        return durable_;
    }
    // The newest one, as it was saved; null if there is none.
    [[nodiscard]] std::shared_ptr<const raft::Snapshot> snapshot() const {
        return snapshots_.empty() ? nullptr : snapshots_.front().content;
    }
    // Changes a byte of the newest snapshot file. Returns false if there is none.
    bool damage_snapshot();
    // An operator restores the damaged files from a copy. Returns false if none was damaged.
    bool repair_snapshots();
    // ---- disk_damage.cpp
    enum class Damage : std::uint8_t { rot, misdirect, lose_write, fail_read, wipe };
    // The server must be down.
    void damage(Damage kind, Prng& prng);
    // The oldest unsynced batch reaches the disk without the end of its last entry.
    void tear(Prng& prng);
    // Where the synced log ends, as the durability mark says.
    [[nodiscard]] const std::optional<raft::EntryId>& mark() const { return mark_; }
    [[nodiscard]] raft::HardState hard_state() const;

    // A crash after which exactly so many of the unsynced batches are on the disk.
    void keep_unsynced(std::uint64_t kept);
    [[nodiscard]] std::size_t unsynced_count() const { return unsynced_.size(); }
    [[nodiscard]] bool is_empty() const { return durable_.empty() && snapshots_.empty(); }

    [[nodiscard]] raft::WriteId oldest_write() const { return unsynced_.front().write; }
    [[nodiscard]] bool write_in_flight() const { return !unsynced_.empty(); }
    // What a starting server reads back, after the repairs that recovery asks for. An error is a
    // bug of layout or recovery, unless a snapshot was damaged. `set_aside` counts the damaged
    // files that the server does without.
    [[nodiscard]] Result<server::DurableState> recover(std::size_t& set_aside);

private:
    struct Batch {
        raft::WriteId write;
        storage::KvBatch changes;
        std::optional<raft::Snapshot> snapshot;
        std::optional<raft::EntryId> last{};
    };
    struct SnapshotFile {
        std::shared_ptr<const raft::Snapshot> content;
        bool is_damaged{};
    };
    void apply(Batch batch);
    void apply(storage::KvBatch changes);

    std::map<std::string, std::string, std::less<>> durable_;
    std::vector<SnapshotFile> snapshots_;  // the newest first
    std::optional<raft::EntryId> mark_;
    bool is_unreadable_{};
    std::deque<Batch> unsynced_;
};

}  // namespace drover::sim
