#include "sim/world/releases/shadow.hpp"

#include <string>

#include "engine/raft/conf_change.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/server/snapshots/snapshot.hpp"

namespace drover::sim {

Shadow::Shadow() : view_{state_.view()} {}

Result<void> Shadow::follow(std::uint64_t applied, const Source& disk) {
    if (state_.applied_index() == applied) return {};
    while (state_.applied_index() < applied) {
        const raft::Index next{state_.applied_index() + 1};
        const auto entry = disk.entry(next);
        auto done = entry ? apply(*entry) : load(disk.snapshot(), next.value());
        if (!done) return done;
    }
    view_ = state_.view();
    return {};
}

Result<void> Shadow::load(const std::optional<raft::Snapshot>& snapshot, std::uint64_t needed) {
    if (!snapshot || snapshot->meta.index.value() < needed) {
        return fail(Errc::corrupt,
                    "entry " + std::to_string(needed) + " is neither in its log nor in a snapshot");
    }
    auto loaded = server::load_snapshot(*snapshot, state::StateConfig{});
    if (!loaded) return tl::unexpected{loaded.error()};
    state_ = std::move(loaded->state);
    conf_ = loaded->meta.conf;
    return {};
}

Result<void> Shadow::apply(const raft::Entry& entry) {
    const std::uint64_t index = entry.index.value();
    if (entry.kind == raft::EntryKind::conf_change) {
        const auto change = raft::decode_conf_change(entry.payload());
        if (!change) return tl::unexpected{change.error()};
        const raft::ConfState before = conf_;
        // A rejected change leaves the Raft configuration unchanged.
        if (auto after = raft::changed(conf_, *change)) conf_ = std::move(after->conf);
        state_.apply_departures(index, raft::departed(before, conf_));
        return {};
    }
    if (entry.payload().empty()) {
        state_.apply_empty(index);
        return {};
    }
    schema::Entry command;
    const std::string_view bytes = entry.payload();
    if (!command.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
        return fail(Errc::corrupt, "entry " + std::to_string(index) + " cannot be read");
    const auto result = state_.apply(index, command);
    if (result.outcome == state::Applied::unknown) return tl::unexpected{result.error};
    return {};
}

}  // namespace drover::sim
