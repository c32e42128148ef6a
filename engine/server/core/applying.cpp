// What is committed becomes state, and whoever waited for it learns what became of it. See
// core.hpp.
#include <utility>

#include "engine/raft/conf_change.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {

namespace {
// As when a log is replayed, or caught up with.
constexpr std::size_t many_entries = 256;

// The proposer has decoded its own entry in propose(). Every other server decodes it here.
control::EntryPtr command_of(StepContext& step, const raft::Entry& entry) {
    if (control::EntryPtr own = step.proposals.entry_at(entry)) return own;
    auto parsed = std::make_shared<schema::Entry>();
    const std::string_view bytes = entry.payload();
    const schema::Decoded decoded = schema::decode(bytes, *parsed);
    if (decoded == schema::Decoded::malformed) return nullptr;
    if (decoded == schema::Decoded::repaired) {
        step.report(Severity::warning,
                    "entry " + std::to_string(entry.index.value()) + " was repaired: " +
                        schema::find_defect(bytes, *schema::Entry::descriptor()).value_or(""));
    }
    return parsed;
}

}  // namespace

void Server::Core::apply_committed(StepContext& step, const std::vector<raft::Entry>& entries) {
    if (entries.empty()) return;
    if (entries.size() >= many_entries && !is_watched()) state_.defer_digest();
    for (const raft::Entry& entry : entries) {
        apply_one(step, entry);
        if (halted_) break;
    }
    state_.settle_digest();
    if (halted_) return;
    raft_.applied(step.now, entries.back().index);
}

// Whoever leads or waits for an answer must see the state as of every entry. Where nobody does, as
// when a log is replayed, rows need to be hashed only after the last entry.
bool Server::Core::is_watched() const { return leadership_ || requests_.table().size() > 0; }

void Server::Core::apply_one(StepContext& step, const raft::Entry& entry) {
    const std::uint64_t index = entry.index.value();
    snapshots_.applied(entry.payload().size());
    retry_disproved(step, requests_, entry.term);
    const bool is_conf_change = entry.kind == raft::EntryKind::conf_change;
    if (!is_conf_change && !entry.payload().empty()) return apply_command(step, entry);
    again_ = again_ || leadership_.has_value();
    if (is_conf_change) return apply_conf_change(step, entry);
    state_.apply_empty(index);
    if (leadership_) leadership_->leader().applied_empty(index);
    settle_entry(step, requests_, entry);
}

void Server::Core::apply_command(StepContext& step, const raft::Entry& entry) {
    const std::uint64_t index = entry.index.value();
    const control::EntryPtr command = command_of(step, entry);
    if (!command) {
        return halt(step, "entry " + std::to_string(index) +
                              " cannot be read; restore this server from its peers");
    }
    auto foreseen =
        leadership_ ? leadership_->leader().take_foreseen(index, *command) : std::nullopt;
    state::ApplyResult result = state_.apply(index, *command, std::move(foreseen));
    if (result.outcome == state::Applied::unknown) {
        return halt(step, "nothing is applied from entry " + std::to_string(index) +
                              " on: " + result.error.message);
    }
    if (result.outcome == state::Applied::skipped) {
        step.report(Severity::info, "skipped entry " + std::to_string(index) + " of unknown type " +
                                        std::to_string(command->type()) + ", marked ignorable");
    }
    if (is_watched() || !result.changes.of<state::Servers>().empty() ||
        command->has_restore_state())
        state_.settle_digest();
    requests_.parked().changed(result.changes);
    if (command->has_restore_state() && result.outcome == state::Applied::done) {
        restored(step, result.unknown_sections);
    }
    if (leadership_) leadership_->applied(step, index, *command, result);
    // Any other entry may have given the leader something to do. Expiries have their own deadline.
    if (leadership_ && (!holds_secrets(*command) || leadership_->leader().broker().has_work()))
        again_ = true;
    settle_command(step, requests_, acting_leader(), entry, *command, result);
    if (!result.changes.of<state::Servers>().empty()) servers_changed(step);
    reads_.applied(step, entry, *command, std::move(result.changes));
    if (!command->has_change_feature_level()) return;
    if (leadership_) leadership_->offer_workers(step);
    retry_held(step);
}

void Server::Core::apply_conf_change(StepContext& step, const raft::Entry& entry) {
    const auto change = raft::decode_conf_change(entry.payload());
    if (!change) {
        return halt(step, "entry " + std::to_string(entry.index.value()) +
                              " is no configuration change: " + change.error().message +
                              "; restore this server from its peers");
    }
    // A refusal is the same on every member, and leaves the configuration as it is.
    const raft::ConfState before = raft_.conf();
    const auto outcome = raft_.apply_conf_change(step.now, *change);
    const state::Changes changes =
        state_.apply_departures(entry.index.value(), raft::departed(before, raft_.conf()));
    state_.settle_digest();
    requests_.parked().changed(changes);
    if (leadership_) leadership_->leader().applied_empty(entry.index.value());
    servers_changed(step);
    settle_conf_change(step, requests_, entry, change->context, outcome);
    if (members_.conf_changed(step.now, before.contains(raft_.id()), raft_, view()))
        requests_.refuse_waiting(step);
}

// An operator brought another state back: nothing that was known about the old one holds.
void Server::Core::restored(StepContext& step, const std::vector<state::SnapshotSection>& unknown) {
    state_.keep(unknown);
    reads_.state_replaced(view());
    drop_leaders_work();
    requests_.state_replaced();
    step.report(Severity::warning, "the state was replaced by that of a snapshot at entry " +
                                       std::to_string(view().applied_index()));
}

void Server::Core::install(StepContext& step, const raft::Snapshot& snapshot) {
    auto loaded = intake_.take(snapshot, state_.config());
    if (!loaded) {
        return halt(step, "the snapshot received at index " +
                              std::to_string(snapshot.meta.index.value()) +
                              " cannot be loaded: " + loaded.error().message);
    }
    state_.replace(std::move(*loaded));
    reads_.state_replaced(view());
    snapshots_.installed(snapshot.meta.index, snapshot.data);
    members_.snapshot_installed(group());
    log_replaced(step, requests_, snapshots_.index());
    requests_.state_replaced();
    servers_changed(step);
}

void Server::Core::servers_changed(StepContext& step) {
    members_.servers_changed(step, group(), config_);
    if (leadership_) leadership_->servers_changed(step);
}

}  // namespace drover::server
