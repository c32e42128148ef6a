// See snapshots.hpp.
#include "engine/server/snapshots.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "engine/schema/server.pb.h"

namespace drover::server {

void Snapshots::save_if_due(Step& step, const raft::Raft& raft, const AppliedState& state,
                            const Config& config, std::uint64_t& last_work) {
    const raft::Index index{state.view().applied_index()};
    if (!own_.due(config, index.value())) return;
    // Entries may be applied before they are durable, and a snapshot must not get ahead of the
    // durable log.
    if (raft.stable_index() < index) return;
    const auto term = raft.term_at(index);
    if (!term) return;
    SaveSnapshot save = state.snapshot({index, *term, raft.conf()}, config.self->release());
    save.work = WorkId{++last_work};
    own_.begin(save.work, save.meta);
    step.emit(std::move(save));
}

void Snapshots::on(Step& step, const SnapshotSaved& input, raft::Raft& raft, const Config& config) {
    const auto meta = own_.saved(input.work, input.bytes);
    if (!meta) return;
    raft.snapshot_saved({*meta, input.bytes});
    const std::uint64_t saved = own_.index();
    if (saved <= config.snapshot_trailing_entries) return;
    raft::Index through{saved - config.snapshot_trailing_entries};
    // Keep the entries that follow a snapshot being sent, or the follower would need another
    // snapshot at once.
    if (const auto oldest = sending_.oldest()) through = std::min(through, *oldest);
    if (raft.compact(through)) step.emit(CompactLog{through});
}

void Snapshots::on(Step& step, const SnapshotFailed& input, std::uint64_t applied,
                   const Config& config) {
    const std::uint64_t pause = config.snapshot_threshold_entries / 8 + 1;
    const auto index = own_.failed(input.work, applied + pause);
    if (!index) return;
    step.report(Severity::warning, "saving the snapshot at index " +
                                       std::to_string(index->value()) + " failed: " + input.reason +
                                       "; it is tried again later");
}

void Snapshots::send(Step& step, raft::Raft& raft) {
    if (!raft.leads()) return sending_.clear();
    sending_.settle(step.now, *raft.progress());
    SnapshotTransfers::Due due = sending_.due(step.now);
    for (SnapshotPart& part : due.parts) {
        const raft::RaftId to = part.announcement.to;
        step.emit(SendMessage{to, std::move(part)});
    }
    for (const raft::RaftId peer : due.unreachable) raft.report_snapshot(peer, false);
}

}  // namespace drover::server
