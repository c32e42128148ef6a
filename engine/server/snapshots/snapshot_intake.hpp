// Receives the leader's snapshot, from its first chunk until Raft installs it. Internal.
//
// Raft sees a snapshot only after it was loaded. Raft acknowledges what it accepts and drops the
// log for it, so a snapshot that turned out to be unreadable later would leave the server with
// neither.
#pragma once

#include <optional>

#include "engine/raft/raft.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/snapshots/snapshot_transfer.hpp"

namespace drover::server {

class SnapshotIntake {
public:
    struct Progress {
        SnapshotReceived answer;
        std::optional<raft::Message> whole{};  // the announcement with its data, at the last chunk
    };
    // Returns nullopt for a chunk of a past term, or with a wrong sender.
    [[nodiscard]] std::optional<Progress> receive(Instant now, raft::RaftId from,
                                                  const SnapshotPart& part, raft::Raft& raft);
    // Call this before Raft receives the message. It loads a snapshot that Raft would accept.
    [[nodiscard]] Result<void> preload(const raft::Message& message, const raft::Raft& raft,
                                       state::StateConfig config);
    [[nodiscard]] Result<LoadedSnapshot> take(const raft::Snapshot& snapshot,
                                              state::StateConfig config);
    // Frees the chunks of a snapshot whose entries have arrived by the log.
    void committed(raft::Index index);

private:
    struct Preloaded {
        raft::SharedBytes data;
        LoadedSnapshot loaded;
    };

    SnapshotReceiving chunks_;
    std::optional<Preloaded> preloaded_;
};

}  // namespace drover::server
