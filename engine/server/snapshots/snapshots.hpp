// Manages a server's snapshots: saves the state periodically, sends the newest snapshot to
// followers that need it, and retains the log entries that they need after it. A file of
// more than one part stays in memory only while followers need it. A follower that needs one later
// makes the server save another. Internal.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/raft/raft.hpp"
#include "engine/server/snapshots/applied_state.hpp"
#include "engine/server/snapshots/own_snapshots.hpp"
#include "engine/server/snapshots/snapshot_transfer.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

class Snapshots {
public:
    explicit Snapshots(const TransferLimits& limits)
        : sending_{limits}, small_file_bytes_{limits.part_bytes} {}

    // Records the snapshot loaded at startup or received from the leader.
    void installed(raft::Index index, const raft::SharedBytes& file) {
        own_.installed(index, file);
        hold(file, Instant{});
    }
    [[nodiscard]] std::uint64_t index() const { return own_.index(); }

    void applied(std::uint64_t entry_bytes) { own_.applied(entry_bytes); }
    void save_if_due(Step& step, const raft::Raft& raft, const AppliedState& state,
                     const Config& config, std::uint64_t& last_work);
    void on(Step& step, const SnapshotSaved& input, raft::Raft& raft, const Config& config);
    void on(Step& step, const SnapshotFailed& input, raft::Raft& raft, std::uint64_t applied,
            const Config& config);

    // `announcement` is a message of kind MsgSnap, with its data.
    void begin_to_send(Instant now, raft::Message announcement) {
        sending_.begin(now, std::move(announcement));
    }
    void heard(Instant now, raft::RaftId from, const SnapshotReceived& answer) {
        sending_.heard(now, from, answer);
    }
    void send(Step& step, raft::Raft& raft);
    [[nodiscard]] std::optional<Instant> next_deadline() const {
        return sending_.any() ? sending_.next_deadline() : free_at_;
    }
    [[nodiscard]] std::uint64_t held_bytes() const { return held_bytes_; }
    // Whether some follower is still receiving a snapshot or has not yet advanced past it.
    [[nodiscard]] bool any_under_way() const { return sending_.any(); }

private:
    void hold(const raft::SharedBytes& file, Instant until);
    void give_to_raft(Instant now, raft::Snapshot snapshot, raft::Raft& raft);
    [[nodiscard]] raft::Index last_to_drop(const raft::Log& log, const Config& config) const;

    OwnSnapshots own_;
    SnapshotTransfers sending_;
    std::uint64_t small_file_bytes_;
    std::uint64_t held_bytes_{};
    std::optional<Instant> free_at_;
    Instant next_save_on_demand_{};
};

}  // namespace drover::server
