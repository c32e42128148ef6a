// What is committed becomes state, and whoever waited for it learns what became of it. See
// core.hpp.
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {

namespace {
// As when a log is replayed, or caught up with.
constexpr std::size_t many_entries = 256;

// The proposer has decoded its own entry in propose(). Every other server decodes it here.
control::EntryPtr command_of(Step& step, const raft::Entry& entry, const ProposalTracker& slots) {
    if (control::EntryPtr own = slots.entry_at(entry)) return own;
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

bool holds_secrets(const schema::Entry& entry) {
    return entry.has_change_acl() || entry.has_change_variable();
}

}  // namespace

void Server::Core::apply_committed(Step& step, const std::vector<raft::Entry>& entries) {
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
bool Server::Core::is_watched() const { return leadership_ || requests_.size() > 0; }

void Server::Core::apply_one(Step& step, const raft::Entry& entry) {
    const std::uint64_t index = entry.index.value();
    snapshots_.applied(entry.payload().size());
    for (const RequestKey key : requests_.disproved_by(entry.term)) resend(step, key);
    const bool is_conf_change = entry.kind == raft::EntryKind::conf_change;
    if (!is_conf_change && !entry.payload().empty()) return apply_command(step, entry);
    again_ = again_ || leadership_.has_value();
    if (is_conf_change) return apply_conf_change(step, entry);
    state_.apply_empty(index);
    if (leadership_) leadership_->leader.applied_empty(index);
    (void)settle_slots(step, entry);
}

void Server::Core::apply_command(Step& step, const raft::Entry& entry) {
    const std::uint64_t index = entry.index.value();
    const control::EntryPtr command = command_of(step, entry, slots_);
    if (!command) {
        return halt(step, "entry " + std::to_string(index) +
                              " cannot be read; restore this server from its peers");
    }
    auto foreseen = leadership_ ? leadership_->leader.take_foreseen(index, *command) : std::nullopt;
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
    parked_.changed(result.changes);
    if (command->has_restore_state() && result.outcome == state::Applied::done) {
        restored(step, result.unknown_sections);
    }
    if (leadership_) leadership_->leader.applied(index, *command, result, view(), step.moment());
    if (leadership_) leadership_->expiries.applied(*command, result.changes, view(), step.now);
    // Any other entry may have given the leader something to do. Expiries have their own deadline.
    if (leadership_ && (!holds_secrets(*command) || leadership_->leader.broker().has_work()))
        again_ = true;
    learn_outcome(step, *command, result);
    if (const auto asked = settle_slots(step, entry)) {
        answer_written(step, *asked, *command, result);
    }
    if (!result.changes.of<state::Servers>().empty()) {
        servers_changed(step);
        if (leadership_) leadership_->next_level_check = step.now;
    }
    if (config_.has_event_stream && !command->has_restore_state()) {
        events_.set_subscribed(step.now < subscribed_until_);
        events_.note(index, *command, std::move(result.changes), entry.payload().size());
    }
    if (!command->has_change_feature_level()) return;
    offer_workers();
    retry_held(step);
}

// Returns the request whose entry this is, for its answer. What can never happen is tried again.
std::optional<RequestKey> Server::Core::settle_slots(Step& step, const raft::Entry& entry) {
    const ProposalTracker::Settled settled = slots_.settle(entry);
    for (const RequestKey key : settled.never) {
        if (requests_.find(key) != nullptr) resend(step, key);
    }
    if (settled.committed && requests_.find(*settled.committed) != nullptr) {
        SOMETIMES("server.proposal_settled");
        return settled.committed;
    }
    return std::nullopt;
}

// A write that we passed on shows up in our own log: that is its answer, whatever became of the
// server that we passed it to.
void Server::Core::learn_outcome(Step& step, const schema::Entry& command,
                                 const state::ApplyResult& result) {
    const auto key = requests_.forwarded_with_id(command.request_id());
    if (!key) return;
    Pending* pending = requests_.find(*key);
    // The leader alone knows how long a node may be silent.
    const auto body = pending->request->body_case();
    if (body == schema::Request::kRegisterNode || body == schema::Request::kUpdateNodeStatus) {
        SOMETIMES("server.node_write_settled");
        pending->fate_hidden = true;
        return;
    }
    // Anybody can choose a request's id, so an entry with secrets answers nobody: the leader does.
    if (holds_secrets(command)) {
        pending->fate_hidden = true;
        return;
    }
    answer_written(step, *key, command, result);
}

}  // namespace drover::server
