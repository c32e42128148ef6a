// Splits a snapshot file into chunks for restoring into a running cluster. Each chunk fits in one
// log entry, so a state of any size can be restored without blocking the servers' other work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "engine/storage/snapshot_file.hpp"

namespace drover::server {

constexpr std::size_t restoration_piece_bytes = std::size_t{1} << 20;

class SnapshotChunker {
public:
    // The reader and its bytes must outlive this object. A record larger than `piece_bytes` gets
    // its own chunk. Invalid UTF-8 is repaired before splitting, so that servers of every release
    // can apply the chunks.
    SnapshotChunker(const storage::SnapshotReader& reader, std::string restoration_id,
                    std::size_t piece_bytes = restoration_piece_bytes);

    // Returns nullopt after the last chunk.
    [[nodiscard]] std::optional<schema::RestorationPiece> next();
    // The number of chunks returned so far.
    [[nodiscard]] std::uint32_t count() const { return count_; }

private:
    std::shared_ptr<const void> repaired_;  // owns the records if the snapshot was repaired
    std::vector<storage::SnapshotSection> sections_;
    std::string restoration_id_;
    std::size_t piece_bytes_;
    std::size_t section_ = 0;
    std::size_t record_ = 0;
    std::uint32_t count_ = 0;
};

}  // namespace drover::server
