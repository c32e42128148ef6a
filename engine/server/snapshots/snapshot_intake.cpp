#include "engine/server/snapshots/snapshot_intake.hpp"

#include <utility>

#include "engine/base/sometimes.hpp"

namespace drover::server {

std::optional<SnapshotIntake::Progress> SnapshotIntake::receive(Instant now, raft::RaftId from,
                                                                const SnapshotPart& part,
                                                                raft::Raft& raft) {
    if (part.announcement.from != from || part.announcement.term < raft.term()) return std::nullopt;
    const raft::EntryId snapshot =
        std::get<raft::MsgSnap>(part.announcement.body).snapshot.meta.id();
    if (snapshot.index <= raft.commit_index()) {
        chunks_.forget();
        raft.receive(now, part.announcement);  // answers that there is no need of it
        return Progress{{snapshot, part.round, part.size}};
    }
    Progress progress{{snapshot, part.round, chunks_.take(part)}};
    if (raft::SharedBytes whole = chunks_.take_whole()) {
        SOMETIMES("server.snapshot_received_whole");
        progress.whole = part.announcement;
        std::get<raft::MsgSnap>(progress.whole->body).snapshot.data = std::move(whole);
    }
    return progress;
}

Result<void> SnapshotIntake::preload(const raft::Message& message, const raft::Raft& raft,
                                     state::StateConfig config) {
    const auto* snap = std::get_if<raft::MsgSnap>(&message.body);
    if (snap == nullptr || message.term < raft.term() ||
        snap->snapshot.meta.index <= raft.commit_index())
        return {};
    auto loaded = load_snapshot(snap->snapshot, config);
    if (!loaded) return tl::unexpected{std::move(loaded.error())};
    preloaded_ = Preloaded{snap->snapshot.data, std::move(*loaded)};
    return {};
}

Result<LoadedSnapshot> SnapshotIntake::take(const raft::Snapshot& snapshot,
                                            state::StateConfig config) {
    auto preloaded = std::exchange(preloaded_, std::nullopt);
    if (preloaded && preloaded->data == snapshot.data) return std::move(preloaded->loaded);
    return load_snapshot(snapshot, config);
}

void SnapshotIntake::committed(raft::Index index) {
    const auto arriving = chunks_.receiving();
    if (arriving && arriving->index <= index) chunks_.forget();
}

}  // namespace drover::server
