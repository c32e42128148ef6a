#include "sim/checks/rollouts/job_changes.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/job.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "sim/checks/rollouts/disruptions.hpp"
#include "sim/checks/rollouts/replacement_versions.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Each comparison reads every job and allocation, which would dominate the run of a larger world.
constexpr std::size_t compared_rows_max = 2000;

}  // namespace

const state::AllocationRow* JobSnapshot::find(const Uuid& id) const {
    const auto at = std::ranges::lower_bound(rows, id, {}, &state::AllocationRow::id);
    return at != rows.end() && (*at)->id == id ? at->get() : nullptr;
}

void JobChangeChecker::log_written(const ServerProcess& server, const raft::WriteLog& write) {
    if (server.release().empty() || write.entries.empty()) return;
    other_release_index_ = std::max(other_release_index_, write.entries.back().index.value());
}

void JobChangeChecker::server_stepped(World& world, const ServerProcess& server) {
    using enum state::Table;
    const state::StateView& view = server.view();
    const std::uint64_t index = std::max(
        {view.table_index(allocations), view.table_index(jobs), view.table_index(deployments)});
    if (index <= checked_index_) return;
    const std::uint64_t since = std::exchange(checked_index_, view.applied_index());
    const std::uint32_t level = std::exchange(level_, view.feature_level());
    auto earlier = std::exchange(jobs_, {});
    if (view.tables().of<state::Allocations>().size() + view.tables().of<state::Jobs>().size() >
        compared_rows_max)
        return;
    const bool has_other_release = std::ranges::any_of(
        world.servers, [](const ServerProcess& one) { return !one.release().empty(); });
    if (has_other_release || since < other_release_index_ ||
        view.table_index(restoration_pieces) > since)
        earlier.clear();
    for (const state::JobPtr& job : view.jobs()) {
        if (job->stop() || job->type().ends_with("batch")) continue;
        const state::JobKey key = state::key_of(*job);
        JobSnapshot& now = jobs_[key] = {job, view.latest_deployment(key), {}};
        bool has_orders = false;
        for (const state::AllocationPtr& row : view.allocations_of(key)) {
            if (row->job->create_index() != job->create_index()) continue;
            now.rows.push_back(row);
            for (const auto& entry : state::instances_of(view.tables(), row->id)) {
                now.listed.insert(row->id);
                if (entry->health() == entry->PENDING || entry->health() == entry->FAILING)
                    now.failing.insert(row->id);
            }
            has_orders = has_orders || row->body.alloc_modify_index() > since;
        }
        const auto before = earlier.find(key);
        if (!has_orders || before == earlier.end() ||
            before->second.job->job_modify_index() != job->job_modify_index())
            continue;
        const JobChange change{view, before->second, now, level};
        check_disruptions(world, change);
        check_replacement_versions(world, change);
    }
}

}  // namespace drover::sim
