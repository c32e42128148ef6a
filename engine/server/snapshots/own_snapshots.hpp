// Decides when a server saves a snapshot. It tracks how much was applied since the last snapshot,
// and whether a save is in progress. Internal.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/raft/types.hpp"
#include "engine/server/server.hpp"

namespace drover::server {

class OwnSnapshots {
public:
    // Records a newly installed snapshot, which covers everything applied so far.
    void installed(raft::Index index, const raft::SharedBytes& file) { note(index, file, 0); }
    void applied(std::uint64_t entry_bytes) { unsaved_bytes_ += entry_bytes; }

    [[nodiscard]] std::uint64_t index() const { return index_; }
    [[nodiscard]] std::uint64_t size() const { return size_; }
    [[nodiscard]] bool is_saving() const { return saving_.has_value(); }
    [[nodiscard]] bool due(const Config& config, std::uint64_t applied) const;

    void begin(WorkId work, const raft::SnapshotMeta& meta);
    // Returns the saved snapshot's metadata, or nullopt if a newer snapshot exists or `work` is
    // unknown.
    std::optional<raft::SnapshotMeta> saved(WorkId work, const raft::SharedBytes& file);
    // Returns what could not be saved. No save is tried until index `retry_at` is
    // applied.
    std::optional<raft::SnapshotMeta> failed(WorkId work, std::uint64_t retry_at);

private:
    struct Saving {
        WorkId work;
        raft::SnapshotMeta meta;
        std::uint64_t bytes_before{};  // the part of unsaved_bytes_ that this snapshot covers
    };

    void note(raft::Index index, const raft::SharedBytes& file, std::uint64_t applied_since);

    std::uint64_t index_ = 0;  // index of the newest snapshot
    std::uint64_t size_ = 0;   // file size of the newest snapshot
    std::uint64_t unsaved_bytes_ = 0;
    std::uint64_t retry_at_ = 0;
    std::optional<Saving> saving_;
};

}  // namespace drover::server
