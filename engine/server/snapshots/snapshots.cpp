#include "engine/server/snapshots/snapshots.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/server.pb.h"

namespace drover::server {
namespace {

// A leader holds a file that a follower has asked for this long, and waits this long after a
// failure.
constexpr Duration demand_interval = std::chrono::seconds{5};

}  // namespace

void Snapshots::hold(const raft::SharedBytes& file, Instant until) {
    held_bytes_ = file ? file->size() : 0;
    free_at_ = held_bytes_ > small_file_bytes_ ? std::optional{until} : std::nullopt;
}

void Snapshots::give_to_raft(Instant now, raft::Snapshot snapshot, raft::Raft& raft) {
    hold(snapshot.data, raft.lacks_snapshot() ? now + demand_interval : now);
    raft.snapshot_saved(std::move(snapshot));
}

raft::Index Snapshots::last_to_drop(const raft::Log& log, const Config& config) const {
    const std::uint64_t bytes_max = std::max(config.snapshot_threshold_bytes / 2, own_.size() / 8);
    std::uint64_t index = own_.index(), bytes = 0;
    while (index > log.base().index.value() &&
           own_.index() - index < config.snapshot_trailing_entries) {
        bytes += log.at(raft::Index{index}).size_bytes();
        if (bytes > bytes_max) break;
        --index;
    }
    return raft::Index{index};
}

void Snapshots::save_if_due(Step& step, const raft::Raft& raft, const AppliedState& state,
                            const Config& config, std::uint64_t& last_work) {
    const raft::Index index{state.view().applied_index()};
    const bool is_asked_for =
        raft.lacks_snapshot() && !own_.is_saving() && step.now >= next_save_on_demand_;
    if (!is_asked_for && !own_.due(config, index.value())) return;
    // Entries may be applied before they are durable, and a snapshot must not get ahead of the
    // durable log.
    if (raft.stable_index() < index) return;
    const auto term = raft.term_at(index);
    if (!term) return;
    if (is_asked_for) SOMETIMES("server.snapshot_saved_on_demand");
    SaveSnapshot save = state.snapshot({index, *term, raft.conf()}, config.self->release());
    save.work = WorkId{++last_work};
    own_.begin(save.work, save.meta);
    step.emit(std::move(save));
}

void Snapshots::on(Step& step, const SnapshotSaved& input, raft::Raft& raft, const Config& config) {
    const auto meta = own_.saved(input.work, input.bytes);
    if (!meta) return;
    give_to_raft(step.now, {*meta, input.bytes}, raft);
    raft::Index through = last_to_drop(raft.log(), config);
    // Keep the entries that follow a snapshot being sent, or the follower would need another
    // snapshot at once.
    if (const auto oldest = sending_.oldest()) through = std::min(through, *oldest);
    if (raft.compact(through)) step.emit(CompactLog{through});
}

void Snapshots::on(Step& step, const SnapshotFailed& input, raft::Raft& raft, std::uint64_t applied,
                   const Config& config) {
    const std::uint64_t pause = config.snapshot_threshold_entries / 8 + 1;
    const auto meta = own_.failed(input.work, applied + pause);
    if (!meta) return;
    next_save_on_demand_ = step.now + demand_interval;
    if (input.bytes && raft.lacks_snapshot() && meta->index >= raft.log().base().index)
        give_to_raft(step.now, {*meta, input.bytes}, raft);
    step.report(Severity::warning, "saving the snapshot at index " +
                                       std::to_string(meta->index.value()) +
                                       " failed: " + input.reason + "; it is tried again later");
}

void Snapshots::send(Step& step, raft::Raft& raft) {
    raft.leads() ? sending_.settle(step.now, *raft.progress()) : sending_.clear();
    if (free_at_ && step.now >= *free_at_ && !sending_.any()) {
        raft.forget_snapshot();
        hold(nullptr, {});
    }
    if (!sending_.any()) return;
    SnapshotTransfers::Due due = sending_.due(step.now);
    for (SnapshotPart& part : due.parts) {
        const raft::RaftId to = part.announcement.to;
        step.emit(SendMessage{to, std::move(part)});
    }
    for (const raft::RaftId peer : due.unreachable) raft.report_snapshot(peer, false);
}

}  // namespace drover::server
