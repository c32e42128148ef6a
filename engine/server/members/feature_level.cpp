// See feature_level.hpp.
#include "engine/server/members/feature_level.hpp"

#include <algorithm>
#include <string>

#include "engine/control/mint.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

const char* const how_to_finalize =
    "; see `drover operator upgrade status`, and once every server supports it run "
    "`drover operator upgrade finalize`";

}  // namespace

Result<void> prepare_level(Config& config) {
    const auto supported = state::supported_level(config.supported_level);
    if (!supported) return tl::unexpected{supported.error()};
    config.supported_level = *supported;
    auto self = std::make_shared<schema::ServerInfo>(*config.self);
    self->set_level_min(state::oldest_level);
    self->set_level_max(*supported);
    config.self = std::move(self);
    return {};
}

// The entry that raises the level is the one that may be ahead of it.
Result<void> check_level(const state::StateView& view, const schema::Entry& entry) {
    const std::uint32_t needed = state::level_of_contents(entry);
    const std::uint32_t level = state::effective_level(view.feature_level());
    if (needed <= level) return {};
    return fail(Errc::unsupported, "this needs feature " + state::level_text(needed) +
                                       ", and the cluster is at " + state::level_text(level) +
                                       how_to_finalize);
}

Result<void> check_departure(const state::StateView& view) {
    schema::Entry note;
    note.mutable_note_departure();
    control::seal(note);
    return check_level(view, note);
}

// Other nodes need not wait: their next heartbeat creates a missing node pool.
bool needs_first_level(const state::StateView& view, const schema::Request& request) {
    return view.feature_level() == 0 &&
           (!request.register_job().submission().source().empty() ||
            request.has_restore_snapshot() ||
            request.register_node().node().scheduling_eligibility() == "ineligible");
}

// Members are consensus' business and not in the tables, so apply() cannot see that one of them
// never said what it supports.
Result<void> check_finalization(const Group& group) {
    const auto silent = members_without_row(group);
    if (silent.empty()) return {};
    return fail(Errc::conflict, "member " + std::to_string(silent.begin()->value()) +
                                    " of the cluster never said which feature levels it supports; "
                                    "start that server, or remove it from the cluster");
}

// Who has said nothing is looked at again when it registers.
std::optional<std::uint32_t> next_common_level(const Group& group) {
    if (!members_without_row(group).empty()) return std::nullopt;
    std::uint32_t lowest = state::rehearsal_level;
    for (const state::ServerPtr& server : group.view.servers()) {
        if (server->departure() != schema::STAYS) continue;
        lowest = std::min(lowest, state::newest_level_of(*server));
    }
    return lowest > group.view.feature_level() ? std::optional{lowest} : std::nullopt;
}

schema::UpgradeStatus upgrade_status(const Group& group) {
    schema::UpgradeStatus status;
    const std::uint32_t level = state::effective_level(group.view.feature_level());
    const std::uint32_t next = newest_level_of_any(group.view);
    status.set_level(level);
    status.set_next_level(next);
    bool held_back = false;
    for (const raft::RaftId id : group.raft.conf().members()) {
        schema::UpgradeServer& one = *status.add_servers();
        const state::ServerPtr row = group.view.server(id.value());
        if (row) *one.mutable_server() = *row;
        one.mutable_server()->set_raft_id(id.value());
        one.set_voter(group.raft.conf().votes(id));
        const bool stays = !row || row->departure() == schema::STAYS;
        one.set_holds_back(stays && (!row || !state::supports(*row, next)));
        held_back = held_back || one.holds_back();
    }
    status.set_ready(next > level && !held_back);
    status.set_going_back(next > level);
    if (const auto* known = state::find_feature_level(level)) {
        status.set_oldest_release(std::string{known->release});
    }
    for (std::uint32_t gained = level + 1; gained <= next; ++gained) {
        schema::FeatureLevel& one = *status.add_gains();
        one.set_level(gained);
        const auto* known = state::find_feature_level(gained);
        if (known == nullptr) continue;  // a release beyond ours is in the cluster
        one.set_release(std::string{known->release});
        one.set_gained(std::string{known->gained});
    }
    return status;
}

}  // namespace drover::server
