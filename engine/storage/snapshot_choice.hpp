// Decides from which snapshot file a server starts: from the newest one that is intact, provided
// that the log continues where that file ends.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/raft/types.hpp"

namespace drover::storage {

struct ChosenSnapshot {
    std::optional<raft::Snapshot> snapshot;  // none if there is no file
    std::size_t damaged{};                   // so many of the newest files are to be set aside
    std::vector<std::string> notes{};        // for the log
};

class SnapshotChoice {
public:
    using Bytes = std::shared_ptr<const std::string>;

    // `directory` appears only in messages.
    explicit SnapshotChoice(std::string directory) : directory_{std::move(directory)} {}

    // Offer the files from the newest to the oldest, until this returns true.
    [[nodiscard]] bool offer(const std::string& name, const Result<Bytes>& content);
    // `log_base` is the index after which the log begins.
    [[nodiscard]] Result<ChosenSnapshot> finish(raft::Index log_base) const;

private:
    std::string directory_;
    std::vector<std::string> defects_;  // one for each rejected file
    std::string name_;
    std::optional<raft::Snapshot> snapshot_;
};

}  // namespace drover::storage
