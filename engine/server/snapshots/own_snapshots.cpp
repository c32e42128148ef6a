// Decides when the next snapshot is due. See own_snapshots.hpp.
#include "engine/server/snapshots/own_snapshots.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"

namespace drover::server {

// A large snapshot waits until half its own size have been applied. Writing it more
// often would cost more than replaying the log.
bool OwnSnapshots::due(const Config& config, std::uint64_t applied) const {
    ENSURE(applied >= index_);
    if (saving_ || applied < retry_at_) return false;
    if (unsaved_bytes_ >= std::max(config.snapshot_threshold_bytes, size_ / 2)) return true;
    const bool large = size_ > config.snapshot_threshold_bytes;
    const std::uint64_t entries =
        large ? std::max(config.snapshot_entries_max, config.snapshot_threshold_entries)
              : config.snapshot_threshold_entries;
    return applied - index_ >= entries;
}

void OwnSnapshots::begin(WorkId work, const raft::SnapshotMeta& meta) {
    ENSURE(!saving_);
    saving_ = Saving{work, meta, unsaved_bytes_};
}

std::optional<raft::SnapshotMeta> OwnSnapshots::saved(WorkId work, const raft::SharedBytes& file) {
    if (!saving_ || saving_->work != work) return std::nullopt;
    const Saving done = *std::exchange(saving_, std::nullopt);
    if (done.meta.index.value() < index_) return std::nullopt;  // a newer snapshot was installed
    ENSURE(unsaved_bytes_ >= done.bytes_before);
    note(done.meta.index, file, unsaved_bytes_ - done.bytes_before);
    return done.meta;
}

std::optional<raft::SnapshotMeta> OwnSnapshots::failed(WorkId work, std::uint64_t retry_at) {
    if (!saving_ || saving_->work != work) return std::nullopt;
    retry_at_ = retry_at;
    return std::exchange(saving_, std::nullopt)->meta;
}

void OwnSnapshots::note(raft::Index index, const raft::SharedBytes& file,
                        std::uint64_t applied_since) {
    index_ = index.value();
    size_ = file ? file->size() : 0;
    unsaved_bytes_ = applied_since;
}

}  // namespace drover::server
