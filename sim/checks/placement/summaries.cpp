#include "sim/checks/placement/summaries.hpp"

#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Returns true if the node's drain has completed before its deadline. When a drain reaches its
// deadline, the node event has details.
bool has_just_drained(const schema::Node& node) {
    if (node.has_drain_strategy() || node.events().empty()) return false;
    if (node.scheduling_eligibility() != "ineligible") return false;
    const schema::NodeEvent& last = *node.events().rbegin();
    return last.message() == "Node drain complete" && last.details().empty();
}

// Returns true if a drain must wait for this allocation. System jobs may be exempt from a drain,
// and a node may report a lost allocation as running at any time.
bool holds_up_drain(const state::AllocationRow& row) {
    if (std::ranges::any_of(row.job->task_groups(), schema::runs_csi_plugin)) return false;
    return !row.client_terminal() && !row.job->type().starts_with("sys") &&
           row.body.alloc_states().empty();
}

// A replacement may forget only the attempts that its policy no longer counts.
bool keeps_history(const state::AllocationRow& previous, const state::AllocationRow& row) {
    const schema::RescheduleTracker before = previous.body.reschedule_tracker();
    const schema::RescheduleTracker after = row.body.reschedule_tracker();
    if (before.events().empty()) return true;
    if (after.events().empty()) return false;
    const schema::RescheduleEvent& last = *before.events().rbegin();
    const auto& policy = group_named(*row.job, row.body.task_group())->reschedule_policy();
    const std::int64_t age = after.events().rbegin()->reschedule_time() - last.reschedule_time();
    if (!policy.unlimited() && age >= policy.interval()) return true;
    return std::ranges::any_of(after.events(), [&](const auto& one) {
        return one.prev_alloc_id() == last.prev_alloc_id();
    });
}

}  // namespace

void check_tracker(World& world, const state::StateView& view, const state::AllocationRow& row) {
    if (row.body.previous_allocation().empty()) return;
    if (!world.scenario.cluster.release.empty()) return;  // earlier releases lose some attempts
    const auto previous = view.allocation(state::to_uuid(row.body.previous_allocation()));
    if (!previous || previous->body.job_version() != row.body.job_version()) return;
    world.judge("tracker");
    if (keeps_history(*previous, row)) return;
    world.fail("tracker", "allocation " + row.id.text() + " replaces " + previous->id.text() +
                              " and has lost its reschedule attempts");
}

void check_summaries(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return;
    const state::StateView& view = server->view();
    // In a cluster that has run at an earlier feature level, summaries may still count
    // garbage-collected allocations.
    const auto& cluster = world.scenario.cluster;
    if (cluster.level != 0 || !cluster.release.empty() || cluster.state) return;
    for (const auto& job : view.jobs()) {
        const state::JobKey key{job->namespace_(), job->id()};
        std::int64_t counted = 0, running = 0;
        if (const auto summary = view.job_summary(key)) {
            for (const auto& group : summary->summary()) counted += group.running();
        }
        for (const auto& row : view.allocations_of(key)) {
            if (row->body.job_create_index() != job->create_index()) continue;
            if (row->client_status == state::ClientStatus::running) ++running;
        }
        world.judge("summary");
        if (counted == running) continue;
        world.fail("summary",
                   "the summary of job " + job->id() + " counts " + std::to_string(counted) +
                       " running allocations, but the job has " + std::to_string(running));
    }
}

void DrainChecker::check(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return;
    const state::StateView& view = server->view();
    const std::uint64_t index = view.table_index(state::Table::nodes);
    if (index <= checked_index_) return;
    const std::uint64_t checked = std::exchange(checked_index_, index);
    for (const auto& node : view.nodes()) {
        if (node->modify_index() <= checked || !has_just_drained(*node)) continue;
        for (const auto& row : view.allocations_on(state::to_uuid(node->id()))) {
            world.judge("drained");
            if (!holds_up_drain(*row)) continue;
            world.fail("drained", "the drain of " + node->name() + " is complete, but allocation " +
                                      row->id.text() + " has not stopped");
        }
    }
}

}  // namespace drover::sim
