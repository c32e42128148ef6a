// Replays the log of a server of another release into the current release's state machine. Checkers
// read this shadow state, because they cannot see inside the loaded engine. The shadow's digest
// must equal the digest that the server reports.
#pragma once

#include <functional>
#include <optional>

#include "engine/raft/types.hpp"
#include "engine/state/state.hpp"

namespace drover::sim {

class Shadow {
public:
    Shadow();

    struct Source {
        std::function<std::optional<raft::Entry>(raft::Index)> entry;  // empty if not on disk
        std::function<std::optional<raft::Snapshot>()> snapshot;       // the newest snapshot
    };
    // Applies entries up to `applied`, which is the server's applied index.
    [[nodiscard]] Result<void> follow(std::uint64_t applied, const Source& disk);

    [[nodiscard]] const state::StateView& view() const { return view_; }
    [[nodiscard]] const raft::ConfState& conf() const { return conf_; }

private:
    [[nodiscard]] Result<void> load(const std::optional<raft::Snapshot>& snapshot,
                                    std::uint64_t needed);
    [[nodiscard]] Result<void> apply(const raft::Entry& entry);

    state::State state_;
    state::StateView view_;
    raft::ConfState conf_;
};

}  // namespace drover::sim
