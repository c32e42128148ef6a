// The replicated state as applied on this server, and the view of it that readers use. Internal.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engine/control/future.hpp"
#include "engine/server/snapshot.hpp"
#include "engine/state/state.hpp"

namespace drover::server {

class AppliedState {
public:
    AppliedState(state::State state, state::StateConfig config,
                 std::shared_ptr<const KeptSections> kept)
        : config_{config}, state_{std::move(state)}, view_{state_.view()}, kept_{std::move(kept)} {}

    // Returns the view as of the last refresh_view(). A refresh costs as much as applying an entry.
    [[nodiscard]] const state::StateView& view() const { return view_; }
    [[nodiscard]] state::StateConfig config() const { return config_; }
    void refresh_view();

    // Defers digest updates. Call this before applying many entries with no refresh in between.
    void defer_digest() { state_.put_off_digest(); }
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
    state::StateView view_;
    std::shared_ptr<const KeptSections> kept_;
};

}  // namespace drover::server
