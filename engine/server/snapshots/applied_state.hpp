// The replicated state as applied on this server, and the view of it that readers use. Internal.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engine/control/evaluations/future.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/state.hpp"

namespace drover::server {

class AppliedState {
public:
    AppliedState(state::State state, state::StateConfig config,
                 std::shared_ptr<const KeptSections> kept)
        : config_{config}, state_{std::move(state)}, kept_{std::move(kept)} {}

    // See State::current().
    [[nodiscard]] const state::StateView& view() const { return state_.current(); }
    [[nodiscard]] state::StateConfig config() const { return config_; }

    // defer_digest() stops hashing rows, to replay a log faster. The view's digest is then wrong
    // until settle_digest() is called.
    void defer_digest() { state_.put_off_digest(); }
    void settle_digest() { state_.settle_digest(); }
    // `foreseen` is the precomputed result of applying the entry, if the leader has one.
    state::ApplyResult apply(std::uint64_t index, const schema::Entry& entry,
                             std::optional<control::Foreseen> foreseen);
    void apply_empty(std::uint64_t index) { state_.apply_empty(index); }
    // Records that servers have left the Raft configuration.
    state::Changes apply_departures(std::uint64_t index,
                                    const std::vector<std::uint64_t>& departed) {
        return state_.apply_departures(index, departed);
    }

    // Replaces the state with a snapshot from the leader.
    void replace(LoadedSnapshot loaded);
    // Keeps the sections of a restored snapshot that this release does not know.
    void keep(const std::vector<state::SnapshotSection>& unknown);
    // Returns the effect that saves the applied state. `meta` identifies the last applied entry.
    [[nodiscard]] SaveSnapshot snapshot(raft::SnapshotMeta meta, std::string release) const;

private:
    state::StateConfig config_;
    state::State state_;
    std::shared_ptr<const KeptSections> kept_;
};

}  // namespace drover::server
