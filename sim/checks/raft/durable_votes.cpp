#include "sim/checks/raft/durable_votes.hpp"

#include <optional>

#include "engine/storage/layout.hpp"
#include "sim/world/servers/disk.hpp"

namespace drover::sim {
namespace {

bool holds(const Disk& disk, raft::Index index) {
    if (index == raft::Index{} || disk.records().contains(storage::log_key(index))) return true;
    return disk.snapshot() && disk.snapshot()->meta.index >= index;
}

std::string in_term(raft::Term term) { return " in term " + std::to_string(term.value()); }

}  // namespace

std::string unsynced_claim(const Disk& disk, const raft::Message& message) {
    const auto* const vote = std::get_if<raft::MsgVoteResp>(&message.body);
    const auto* const held = std::get_if<raft::MsgAppResp>(&message.body);
    const bool votes = vote != nullptr && vote->granted;
    const bool acknowledges = held != nullptr && !held->rejected();
    if (!votes && !acknowledges) return {};
    const raft::HardState synced = disk.hard_state();
    // The server has persisted a later term, so its messages of earlier terms no longer commit it
    // to anything.
    if (synced.term > message.term) return {};
    if (votes && (synced.term != message.term || synced.vote != message.to)) {
        return "votes for server " + std::to_string(message.to.value()) + in_term(message.term) +
               ", which is not on its disk";
    }
    if (acknowledges && !holds(disk, held->index)) {
        return "acknowledges index " + std::to_string(held->index.value()) + in_term(message.term) +
               ", which is not on its disk";
    }
    return {};
}

std::string changed_vote(const Disk& disk, const raft::HardState& next) {
    const raft::HardState synced = disk.hard_state();
    if (!synced.vote || synced.term != next.term || synced.vote == next.vote) return {};
    return "changes its persisted vote for server " + std::to_string(synced.vote->value()) +
           in_term(next.term);
}

}  // namespace drover::sim
