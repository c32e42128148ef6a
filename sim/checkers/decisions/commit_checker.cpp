// See commit_checker.hpp.
#include "sim/checkers/decisions/commit_checker.hpp"

#include <algorithm>

#include "engine/state/state.hpp"
#include "sim/checkers/decisions/commit.hpp"
#include "sim/checkers/decisions/model_reader.hpp"

namespace drover::sim {

void CommitChecker::step_begins(World&, const ServerProcess& server,
                                std::span<const server::Input>) {
    if (server.release().empty())
        before_step_[server.number()] = {server.view().applied_index(),
                                         server.last_index().value()};
}

void CommitChecker::log_written(World&, const ServerProcess&, const raft::WriteLog& write) {
    for (const raft::Entry& entry : write.entries) {
        const auto found = proposals_.find({entry.index.value(), entry.term});
        if (found != proposals_.end()) found->second.entry = entry;
    }
}

void CommitChecker::server_stepped(World& world, const ServerProcess& server,
                                   const std::vector<server::Effect>&) {
    const state::StateView& view = server.view();
    if (!server.release().empty() || !is_modelled(world, view)) return;
    const auto [applied, last] = before_step_[server.number()];
    for (auto index = last + 1; server.leads() && index <= server.last_index().value(); ++index)
        proposals_[{index, server.term()}] = {server.number(), world.now(server.number()), applied};
    if (states_.empty()) states_ = {view};
    if (states_.back().applied_index() >= view.applied_index()) return;
    while (states_.back().applied_index() < view.applied_index()) {
        if (!follow_entry(world, server)) states_.push_back(view);
    }
    proposals_.erase(proposals_.begin(), proposals_.lower_bound({view.applied_index() + 1, {}}));
    std::uint64_t needed = view.applied_index();
    for (const auto& [position, proposal] : proposals_)
        needed = std::min(needed, proposal.applied_index);
    while (states_.size() > 1 && states_[1].applied_index() < needed)
        states_.erase(states_.begin());
}

bool CommitChecker::follow_entry(World& world, const ServerProcess& server) {
    const std::uint64_t index = states_.back().applied_index() + 1;
    const auto found =
        proposals_.find({index, server.term_at(raft::Index{index}).value_or(raft::Term{})});
    if (found == proposals_.end()) return false;
    const Proposal& proposal = found->second;
    schema::Entry entry;
    if (!proposal.entry || proposal.entry->kind != raft::EntryKind::normal ||
        proposal.entry->payload().empty() ||
        !entry.ParseFromString(std::string{proposal.entry->payload()}) || entry.has_restore_state())
        return false;
    // A server may apply several entries in one step, so a replica shows the states between them.
    state::State replica = state::State::fork(states_.back());
    if (replica.apply(index, entry).outcome == state::Applied::unknown) return false;
    state::StateView after = replica.view();
    if (entry.reap().everything()) forced_collection_term_ = server.term();
    const Commit commit{
        world,   entry,           states_.back(), after,
        states_, proposal.leader, proposal.at,    forced_collection_term_ >= proposal.entry->term};
    for (const auto rules : {check_allocation_changes, check_deployment_changes, check_job_changes,
                             check_node_changes, check_collection})
        rules(commit);
    states_.push_back(std::move(after));
    return true;
}

}  // namespace drover::sim
