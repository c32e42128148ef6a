#include "sim/checks/decisions/commit_checker.hpp"

#include "engine/state/state.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/committed_states.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/plan_checker.hpp"
#include "sim/checks/sampling/sampler.hpp"

namespace drover::sim {
namespace {

// A large run consists of these kinds of entries. All others are rare, and count as touched.
bool is_touched_entry(const Sampler& sampler, const state::StateView& view,
                      const schema::Entry& entry) {
    const auto has_job = [&](const schema::Evaluation& one) {
        return sampler.touches_job(one.job_id());
    };
    const auto has_row = [&](const schema::Allocation& report) {
        const state::AllocationPtr row = view.allocation(state::to_uuid(report.id()));
        return row && sampler.touches_job(row->job->id());
    };
    const auto has_node = [&](const std::string& id) {
        return sampler.touched_nodes().contains(state::to_uuid(id));
    };
    if (entry.has_apply_plan()) {
        const auto evaluation =
            view.evaluation(state::to_uuid(entry.apply_plan().plan().evaluation_id()));
        return !evaluation || has_job(*evaluation);
    }
    if (entry.has_update_allocations())
        return std::ranges::any_of(entry.update_allocations().allocations(), has_row) ||
               std::ranges::any_of(entry.update_allocations().with_known_tasks(), has_row);
    if (entry.has_upsert_evaluations())
        return std::ranges::any_of(entry.upsert_evaluations().evaluations(), has_job);
    if (entry.has_register_job()) return sampler.touches_job(entry.register_job().job().id());
    if (entry.has_register_node()) return has_node(entry.register_node().node().id());
    return !entry.has_change_node_status() || has_node(entry.change_node_status().node_id());
}

}  // namespace

void CommitChecker::step_begins(World&, const ServerProcess& server,
                                std::span<const server::Input>) {
    before_step_[server.number()] = {server.view().applied_index(), server.last_index().value()};
}

void CommitChecker::server_stepped(World& world, const ServerProcess& server,
                                   const std::vector<server::Effect>&) {
    if (!world.scenario.checks.model) return;
    const auto [applied, last] = before_step_[server.number()];
    const std::uint64_t end = server.last_index().value();
    if (end > last && server.leads())
        world.omit("entries-of-releases", server.release().empty() ? Tally::Share{end - last, 0}
                                                                   : Tally::Share{0, end - last});
    if (!server.release().empty()) return;
    for (auto index = last + 1; index <= end && server.leads(); ++index)
        proposals_[{index, server.term()}] = {server.number(), world.now(server.number()), applied};
    while (!proposals_.empty() &&
           proposals_.begin()->first.first <= server.view().applied_index()) {
        const auto proposal = proposals_.extract(proposals_.begin());
        const auto [index, term] = proposal.key();
        if (server.term_at(raft::Index{index}) == term)
            follow(world, server.view(), index, proposal.mapped());
    }
    auto& states = world.part<CommittedStates>();
    states.keep_from(proposals_.empty() ? states.newest_index()
                                        : proposals_.begin()->second.applied_index);
}

// Later rules need some facts of every entry, also of one that is not judged.
void CommitChecker::follow(World& world, const state::StateView& view, std::uint64_t index,
                           const Proposal& proposal) {
    const auto& sampler = world.part<Sampler>();
    const schema::Entry entry = world.part<CommittedStates>().entry_at(index);
    if (entry.type() == 0 || entry.has_restore_state()) return;
    if (WallTime{entry.register_job().periodic_launch_ns()} >
        world.wall() + std::chrono::minutes{1})
        early_launches_.insert(state::key_of(entry.register_job().job()));
    if (entry.reap().everything()) forced_collection_at_ = world.now();
    const bool is_touched = sampler.touches_anything() && is_touched_entry(sampler, view, entry);
    const bool is_judged = world.part<ModelReader>().sample(world, "entries", is_touched, [&] {
        return judge(world, index, entry, proposal, is_touched);
    });
    if (!is_judged && entry.has_change_scheduler_configuration()) hold_ = {};
    if (entry.has_change_csi() || entry.has_change_node_status() || entry.has_register_node())
        storage_changed_at_ = world.now();
}

std::size_t CommitChecker::judge(World& world, std::uint64_t index, const schema::Entry& entry,
                                 const Proposal& proposal, bool is_touched) {
    auto& states = world.part<CommittedStates>();
    const state::StateView* const before = states.state_at(index - 1);
    if (world.omits("lost-states", before == nullptr)) return 0;
    // Only a fork shares its unchanged rows with `before`, which may be from another server.
    state::State replica = state::State::fork(*before);
    const state::ApplyResult result = replica.apply(index, entry);
    if (result.outcome == state::Applied::unknown) return 0;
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
                        forced_collection_at_,
                        storage_changed_at_,
                        result.error.message,
                        result.changes,
                        is_touched};
    for (const auto rules :
         {check_allocation_changes, check_deployment_changes, check_job_changes, check_node_changes,
          check_collection, check_allocation_writes, check_evaluation_changes, check_root_keys,
          check_host_volumes, check_csi_requests, check_csi_claims, check_records, check_watches,
          check_moves, check_quota_records, check_effects})
        rules(commit);
    hold_.check(commit);
    if (entry.has_apply_plan()) world.part<PlanChecker>().committed().check(commit);
    // The search for an entry's changes passes over each table, some rows at a time.
    const state::Tables& tables = after.tables();
    const std::size_t rows = tables.of<state::Allocations>().size() + after.node_count() +
                             tables.of<state::Evaluations>().size();
    return 500 + rows / 16 + bases.size() + states.take_replayed_bytes() + commit.rows_read;
}

}  // namespace drover::sim
