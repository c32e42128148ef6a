#include "engine/server/snapshots/applied_state.hpp"

#include <utility>

#include "engine/base/ensure.hpp"

namespace drover::server {

state::ApplyResult AppliedState::apply(std::uint64_t index, const schema::Entry& entry,
                                       std::optional<control::Foreseen> foreseen) {
    if (!foreseen) return state_.apply(index, entry);
    ENSURE(foreseen->after.applied_index() == index);
    state_ = state::State::fork(foreseen->after, config_);
    return std::move(foreseen->result);
}

void AppliedState::replace(LoadedSnapshot loaded) {
    state_ = std::move(loaded.state);
    kept_ = std::move(loaded.kept);
}

void AppliedState::keep(const std::vector<state::SnapshotSection>& unknown) {
    KeptSections kept;
    for (const auto& section : unknown) kept.push_back({section.name, section.records});
    kept_ = std::make_shared<const KeptSections>(std::move(kept));
}

SaveSnapshot AppliedState::snapshot(raft::SnapshotMeta meta, std::string release) const {
    SaveSnapshot save;
    save.view = state_.view();
    save.meta = std::move(meta);
    save.release = std::move(release);
    save.kept = kept_;
    return save;
}

}  // namespace drover::server
