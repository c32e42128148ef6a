// How members go, on the leader and in every log. Some may come back: they leave in order, an
// operator says that they left, or they are taken for dead. An entry marks their row in the table
// of servers, and the one right behind it changes the configuration: nothing can come between the
// two, so a row without a mark is that of a member or of a newcomer. Whoever is removed for good
// has no row any more. See core.hpp.
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/raft/conf_change.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {

void Server::Core::remove_peer(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    const auto removal = decide_removal(group(), step.now, *pending.request);
    if (!removal) return refuse(step, key, removal.error());
    if (removal->way == Removal::Way::done) {
        SOMETIMES("server.peer_already_removed");
        return answer_done(step, key);
    }
    std::optional<Error> why = removal->why;
    if (removal->way == Removal::Way::hand_over) {
        SOMETIMES("server.leader_hands_over_before_removal");
        // A group that waits for the next election loses more time than one that is told who comes.
        const auto successor = best_successor(raft_);
        if (successor) (void)raft_.transfer_leadership(step.now, *successor);
        why = {Errc::conflict,
               "the leader would be removed, and no other voter can be reached to take over; start "
               "one, then try again"};
    }
    if (!why) {
        const auto receipt = take_out(step, *removal, key);
        if (receipt) return requests_.move(key, Phase::proposed);
        why = receipt.error();
    }
    // Another change is under way, or leadership is: it is tried again until its time is up.
    hold(step, key, std::move(why));
    pending.hold_until = pending.deadline;
}

Result<raft::Receipt> Server::Core::take_out(Step& step, const Removal& removal,
                                             std::optional<RequestKey> asked) {
    const raft::RaftId id = removal.id;
    raft::ConfChange change;
    change.changes.push_back({raft::ConfChangeKind::remove, id});
    if (asked) change.context = requests_.at(*asked).request->request_id();
    if (removal.way == Removal::Way::row_first) {
        const bool member = group().is_member(id);
        if (member) {
            if (auto possible = raft_.may_propose(change); !possible) {
                return tl::unexpected{possible.error()};
            }
        }
        const auto entry = control::new_entry({step.wall, id_prng_});
        if (removal.departure == schema::STAYS) {
            entry->mutable_register_server()->mutable_server()->set_raft_id(id.value());
            entry->mutable_register_server()->set_remove(true);
        } else {
            entry->mutable_note_departure()->set_raft_id(id.value());
            entry->mutable_note_departure()->set_departure(removal.departure);
        }
        if (!member && asked) entry->set_request_id(change.context);
        control::seal(*entry);
        const auto noted = propose(step, entry, member ? std::nullopt : asked);
        if (!noted || !member) return noted;
    }
    const auto receipt = raft_.propose_conf_change(step.now, change);
    if (receipt && asked) slots_.put(*receipt, nullptr, asked);
    return receipt;
}

// What is refused comes up again.
void Server::Core::steer_members(Step& step) {
    const auto change = [&](const std::optional<MemberChange>& wanted) {
        if (!wanted) return;
        if (wanted->kind == raft::ConfChangeKind::remove) {
            (void)take_out(step, {Removal::Way::row_first, wanted->id, wanted->departure},
                           std::nullopt);
            return;
        }
        raft::ConfChange added;
        added.changes.push_back({wanted->kind, wanted->id});
        (void)raft_.propose_conf_change(step.now, added);
    };
    if (!leadership_) return;
    change(leadership_->steering.difference(step.now, group()));
    if (step.now >= leadership_->steering.autopilot().next_poll()) {
        leadership_->steering.configure(autopilot_config());
    }
    change(leadership_->steering.autopilot_change(step.now, group()));
}

// ---- on every member

void Server::Core::apply_conf_change(Step& step, const raft::Entry& entry) {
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
    parked_.changed(changes);
    if (leadership_) leadership_->leader.applied_empty(entry.index.value());
    servers_changed(step);
    const auto answer = [&](const std::optional<RequestKey>& asked) {
        if (!asked) return;
        if (!outcome) return refuse(step, *asked, outcome.error());
        answer_done(step, *asked);
    };
    answer(requests_.forwarded_with_id(change->context));
    answer(settle_slots(step, entry));
    if (raft_.conf().contains(raft_.id())) {
        belonging_.take_in();
    } else if (before.contains(raft_.id())) {
        SOMETIMES("server.own_removal_applied");
        registration_.stay_out(step.now);
        leave(step, view().server(raft_.id().value()) != nullptr,
              "by the entry at index " + std::to_string(entry.index.value()));
    }
}

// There is nothing to tell but the index.
void Server::Core::answer_done(Step& step, RequestKey key) {
    schema::Response response = new_response(*requests_.at(key).request);
    response.set_index(view().applied_index());
    respond(step, key, std::move(response));
}

}  // namespace drover::server
