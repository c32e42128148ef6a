#include "sim/checks/placement/summaries.hpp"

#include <map>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/state/features.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/scenario/import/imported_state.hpp"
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

bool has_right_summary(const state::StateView& view, const state::JobKey& key) {
    const state::JobPtr job = view.job(key);
    if (!job) return true;
    std::map<state::ClientStatus, std::int32_t> rest;
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if (row->job->create_index() == job->create_index()) ++rest[row->client_status];
    }
    using enum state::ClientStatus;
    if (const auto summary = view.job_summary(key)) {
        for (const schema::TaskGroupSummary& group : summary->summary()) {
            rest[pending] -= group.starting();
            rest[running] -= group.running();
            rest[unknown] -= group.unknown();
            rest[failed] -= group.failed();
            rest[complete] -= group.complete();
        }
    }
    // The counts of ended allocations outlast their rows.
    return rest[pending] == 0 && rest[running] == 0 && rest[unknown] == 0 && rest[failed] <= 0 &&
           rest[complete] <= 0;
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

// In a cluster that has run at an earlier feature level, summaries may still count
// garbage-collected allocations.
bool has_exact_summaries(const Scenario& scenario) {
    const Cluster& cluster = scenario.cluster;
    return cluster.level == 0 && cluster.release.empty() &&
           (!cluster.state || cluster.state->view.feature_level() >= state::release_0_5_level);
}

bool keeps_summary(World& world, const state::StateView& view, const state::JobKey& key) {
    const bool is_right = has_right_summary(view, key);
    const auto& imported = world.scenario.cluster.state;
    return (imported && world.omits("imported-summaries",
                                    !is_right && !has_right_summary(imported->view, key))) ||
           is_right;
}

void check_summaries(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr || !has_exact_summaries(world.scenario)) return;
    for (const auto& job : server->view().jobs()) {
        const state::JobKey key = state::key_of(*job);
        world.judge("summary");
        if (!keeps_summary(world, server->view(), key))
            world.fail("summary",
                       "the summary of job " + job->id() + " differs from its allocations");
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
