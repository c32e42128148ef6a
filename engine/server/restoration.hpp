// A snapshot file as the pieces in which a running cluster takes it: each fits into an entry of the
// log, so that a state of any size comes back without holding up what else the servers do.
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

class RestorationCutter {
public:
    // The reader, and the bytes that it reads, must outlive it. A record that is larger than
    // `piece_bytes` has a piece of its own. Text that is not UTF-8 is repaired before it is cut, so
    // that servers of every release can apply the pieces.
    RestorationCutter(const storage::SnapshotReader& reader, std::string restoration_id,
                      std::size_t piece_bytes = restoration_piece_bytes);

    // None after the last one.
    [[nodiscard]] std::optional<schema::RestorationPiece> next();
    // How many it has given.
    [[nodiscard]] std::uint32_t count() const { return count_; }

private:
    std::shared_ptr<const void> repaired_;  // owns the records of a snapshot that was repaired
    std::vector<storage::SnapshotSection> sections_;
    std::string restoration_id_;
    std::size_t piece_bytes_;
    std::size_t section_ = 0;
    std::size_t record_ = 0;
    std::uint32_t count_ = 0;
};

}  // namespace drover::server
