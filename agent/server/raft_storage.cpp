#include "agent/server/raft_storage.hpp"

#include "agent/log/log.hpp"
#include "agent/offline/read_disk.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/storage/layout.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

RaftStorage::RaftStorage(std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots,
                         ServerEngine& engine, metrics::ServerMeter& meter)
    : engine_{engine}, meter_{meter}, store_{std::move(store)}, snapshots_{std::move(snapshots)} {}

Result<void> RaftStorage::recover(const std::filesystem::path& raft_dir) {
    auto found = offline::read_disk(raft_dir, *store_, snapshots_);
    if (!found) return tl::unexpected{found.error()};
    for (const auto& note : found->notes) log(LogLevel::warn, "server.raft", note);
    if (!found->repair.empty()) {
        if (auto repaired = store_->write(std::move(found->repair)); !repaired) return repaired;
    }
    durable_ = std::move(found->durable);
    damaged_ = std::move(found->damaged);
    auto mark = io::MarkFile::open(offline::mark_path(raft_dir));
    if (!mark) return tl::unexpected{mark.error()};
    mark_ = std::move(*mark);
    return {};
}

void RaftStorage::set_aside_damaged_snapshots() {
    for (const io::SnapshotFile& file : damaged_) {
        if (auto aside = io::SnapshotFiles::set_aside(file); !aside) {
            log(LogLevel::warn, "server.raft", aside.error().message);
        }
    }
}

void RaftStorage::write_log(const raft::WriteLog& write) {
    const raft::WriteId id = write.write;
    if (write.snapshot) {
        const auto& meta = write.snapshot->meta;
        const auto saved =
            snapshots_.save(meta.index.value(), meta.term.value(),
                            write.snapshot->data ? *write.snapshot->data : std::string{});
        if (!saved) {
            engine_.thread().deliver(server::WriteFailed{id, saved.error().message});
            return;
        }
    }
    const auto timed = meter_.appended(write, io::now());
    const auto submitted = store_->submit(
        storage::encode(write), io::Durability::synced,
        [this, id, timed, last = storage::last_of(write)](Result<void> done) {
            if (!done) {
                engine_.thread().deliver(server::WriteFailed{id, done.error().message});
                return;
            }
            if (last) meter_.written(timed, io::now());
            note_durable(last);
            engine_.thread().deliver(server::WriteCompleted{id}, 0, io::Wake::later);
            engine_.thread().step_or_wake();
        });
    if (!submitted) engine_.thread().deliver(server::WriteFailed{id, submitted.error().message});
}

// The mark is written before the engine learns of the write, so that an acknowledged entry is never
// mistaken for a torn end of the log.
void RaftStorage::note_durable(const std::optional<raft::EntryId>& last) {
    if (!last) return;
    const auto noted = mark_.write(storage::encode_mark(*last));
    if (noted || std::exchange(has_warned_of_mark_, true)) return;
    log(LogLevel::warn, "server.raft",
        noted.error().message + "; the log is not harmed, but a loss of its last entries " +
            "would not be noticed");
}

void RaftStorage::compact(raft::Index through) {
    // No sync is needed: after a crash, the engine requests it again with the next snapshot.
    const auto submitted =
        store_->submit(storage::encode_compaction(through), io::Durability::relaxed,
                       [this, began = io::now()](Result<void> done) {
                           if (done) meter_.compactions.add_since(began, io::now());
                       });
    if (!submitted)
        log(LogLevel::warn, "server.raft",
            "the log was not compacted: " + submitted.error().message);
}

void RaftStorage::save_snapshot(server::SaveSnapshot effect) {
    snapshotting_.deliver([this, effect = std::move(effect)] {
        const Instant began = io::now();
        auto bytes = std::make_shared<const std::string>(server::snapshot_file(effect));
        Result<void> done = snapshots_.room_for(bytes->size());
        if (done) {
            const auto saved =
                snapshots_.save(effect.meta.index.value(), effect.meta.term.value(), *bytes);
            if (!saved) done = tl::unexpected{saved.error()};
        }
        if (done) {
            meter_.saved_snapshot(began, io::now());
            engine_.thread().deliver(server::SnapshotSaved{effect.work, std::move(bytes)});
        } else {
            engine_.thread().deliver(
                server::SnapshotFailed{effect.work, done.error().message, std::move(bytes)});
        }
    });
}

}  // namespace drover::agent
