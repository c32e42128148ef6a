#include "sim/checks/decisions/commit_checker.hpp"

#include "engine/state/state.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/committed_states.hpp"
#include "sim/checks/decisions/model_reader.hpp"

namespace drover::sim {

void CommitChecker::step_begins(World&, const ServerProcess& server,
                                std::span<const server::Input>) {
    if (server.release().empty())
        before_step_[server.number()] = {server.view().applied_index(),
                                         server.last_index().value()};
}

void CommitChecker::server_stepped(World& world, const ServerProcess& server,
                                   const std::vector<server::Effect>&) {
    const state::StateView& view = server.view();
    if (!server.release().empty() || !is_modelled(world, view)) return;
    const auto [applied, last] = before_step_[server.number()];
    for (auto index = last + 1; server.leads() && index <= server.last_index().value(); ++index)
        proposals_[{index, server.term()}] = {server.number(), world.now(server.number()), applied};
    while (!proposals_.empty() && proposals_.begin()->first.first <= view.applied_index()) {
        const auto proposal = proposals_.extract(proposals_.begin());
        const auto [index, term] = proposal.key();
        if (server.term_at(raft::Index{index}) == term) judge(world, index, proposal.mapped());
    }
}

void CommitChecker::judge(World& world, std::uint64_t index, const Proposal& proposal) {
    auto& states = world.part<CommittedStates>();
    const schema::Entry entry = states.entry_at(index);
    if (WallTime{entry.register_job().periodic_launch_ns()} >
        world.wall() + std::chrono::minutes{1})
        early_launches_.insert(state::key_of(entry.register_job().job()));
    // `system gc` goes on in further entries.
    if (entry.reap().everything()) forced_collection_ends_ = world.now() + std::chrono::minutes{5};
    const state::StateView* const before = states.state_at(index - 1);
    if (entry.type() == 0 || entry.has_restore_state() || before == nullptr) return;
    // Only a fork shares its unchanged rows with `before`, which may be from another server.
    state::State replica = state::State::fork(*before);
    const state::ApplyResult result = replica.apply(index, entry);
    if (result.outcome == state::Applied::unknown) return;
    const state::StateView after = replica.view();
    std::vector<state::StateView> bases;
    for (auto base = proposal.applied_index; base < index; ++base) {
        if (const state::StateView* const view = states.state_at(base)) bases.push_back(*view);
    }
    const Commit commit{world,
                        entry,
                        *before,
                        after,
                        bases,
                        proposal.leader,
                        proposal.at,
                        world.now() < forced_collection_ends_,
                        result.error.message,
                        result.changes};
    for (const auto rules :
         {check_allocation_changes, check_deployment_changes, check_job_changes, check_node_changes,
          check_collection, check_allocation_writes, check_evaluation_changes,
          check_storage_changes, check_records, check_watches, check_moves, check_quota_records})
        rules(commit);
    hold_.check(commit);
}

}  // namespace drover::sim
