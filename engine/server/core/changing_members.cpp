// How members go, on the leader. Some may come back: they leave in order, an
// operator says that they left, or they are taken for dead. An entry marks their row in the table
// of servers, and the one right behind it changes the configuration: nothing can come between the
// two, so a row without a mark is that of a member or of a newcomer. Whoever is removed for good
// has no row any more. See leadership.hpp.
#include <utility>

#include "engine/raft/conf_change.hpp"
#include "engine/server/core/leadership.hpp"
#include "engine/server/members/autopilot_answers.hpp"

namespace drover::server {

Result<raft::Receipt> Leadership::take_out(StepContext& step, const Removal& removal,
                                           std::optional<RequestKey> asked,
                                           const std::string& request_id) {
    const raft::RaftId id = removal.id;
    raft::ConfChange change;
    change.changes.push_back({raft::ConfChangeKind::remove, id});
    change.context = request_id;
    if (removal.way == Removal::Way::row_first) {
        const bool member = step.group().is_member(id);
        if (member) {
            if (auto possible = step.raft.may_propose(change); !possible) {
                return tl::unexpected{possible.error()};
            }
        }
        const auto entry = control::new_entry(step.mint());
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
    const auto receipt = step.raft.propose_conf_change(step.now, change);
    if (receipt && asked) step.proposals.put(*receipt, nullptr, asked);
    return receipt;
}

// What is refused comes up again.
void Leadership::steer_members(StepContext& step) {
    const auto change = [&](const std::optional<MemberChange>& wanted) {
        if (!wanted) return;
        if (wanted->kind == raft::ConfChangeKind::remove) {
            (void)take_out(step, {Removal::Way::row_first, wanted->id, wanted->departure});
            return;
        }
        raft::ConfChange added;
        added.changes.push_back({wanted->kind, wanted->id});
        (void)step.raft.propose_conf_change(step.now, added);
    };
    change(steering_.difference(step.now, step.group()));
    if (step.now >= steering_.autopilot().next_poll()) {
        steering_.configure(autopilot_config(step.view(), step.config.control.autopilot));
    }
    change(steering_.autopilot_change(step.now, step.group()));
}

}  // namespace drover::server
