#include "sim/checks/service_catalog.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/rules/catalog.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/model/placement/fleet.hpp"
#include "sim/world/external/simulated_proxies.hpp"
#include "sim/world/failing_jobs.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using Instance = schema::ServiceRegistration;

const NodeProcess& machine_of(const World& world, const Instance& instance) {
    return world.node_with_id(state::to_uuid(instance.node_id()));
}

// The services that a running task must have registered: its own, and those of its group.
std::vector<const schema::Service*> services_of(const schema::TaskGroup& group,
                                                const std::string& name) {
    std::vector<const schema::Service*> services;
    for (const schema::Task& task : group.tasks()) {
        if (task.name() != name || task.has_lifecycle()) continue;
        for (const auto& service : group.services()) services.push_back(&service);
        for (const auto& service : task.services()) services.push_back(&service);
    }
    return services;
}

std::string why_outlived(const World& world, const state::StateView& view,
                         const Instance& instance) {
    const Uuid id = state::to_uuid(instance.alloc_id());
    const state::AllocationPtr row = view.allocation(id);
    if (!row || row->terminal()) return "its allocation has ended";
    const state::NodePtr node = view.node(row->node_id);
    if (!node || model::is_unreachable(node->status())) {
        return "its node is down or disconnected";
    }
    const NodeProcess::Confirmed& known = machine_of(world, instance).confirmed();
    if (known.index > view.applied_index() || known.index < instance.create_index()) return {};
    // A restore has undone what earlier reports said, until the node reports the allocation again.
    const std::uint64_t restored = view.table_index(state::Table::restoration_pieces);
    const bool is_reported = row->body.modify_index() > row->body.alloc_modify_index();
    if (instance.create_index() <= restored &&
        (known.index < row->body.modify_index() || !is_reported)) {
        if (is_reported && known.index > restored && !known.with_process.contains(id))
            SOMETIMES("checks.revived_service_ahead_of_report");
        return {};
    }
    const bool of_group = !group_named(*row->job, row->body.task_group())->services().empty();
    if ((of_group ? known.not_ended : known.with_process).contains(id)) return {};
    return "its agent knew of the task's end when it sent the report of index " +
           std::to_string(known.index);
}

// A sidecar keeps the allocation running while this task crashes in a loop.
bool awaits_retry(const schema::TaskState& task) {
    return task.state() == "pending" && !task.events().empty() &&
           task.events().rbegin()->start_delay() > 0;
}

// A migrated allocation uses the disruption budget until another one of its name is placed.
bool lacks_replacement(const state::StateView& view, const state::AllocationRow& row) {
    if (!row.body.desired_transition().migrate() || !row.body.next_allocation().empty() ||
        runs_on_every_node(*row.job))
        return false;
    bool is_replaced = false;
    for (const auto& other : view.allocations_of(state::job_of(row))) {
        is_replaced |= !other->terminal() && other->body.name() == row.body.name() &&
                       !other->body.deployment_status().canary();
    }
    return !is_replaced;
}

// A rolling restart stops at an allocation that stays broken. A job file's policies may allow that,
// and a failed deployment replaces none of its failures.
bool halts_rolling_restart(const World& world, const state::StateView& view,
                           const schema::Job& job) {
    const auto deployment = view.latest_deployment(state::key_of(job));
    const bool has_failed = deployment && deployment->status() == "failed";
    if (!world.scenario.has_job_files && !has_failed) return false;
    for (const auto& row : view.allocations_of(state::key_of(job))) {
        if (lacks_replacement(view, *row)) return true;
        if (row->server_terminal()) continue;
        const auto health = row->body.deployment_status();
        if (!row->body.deployment_id().empty() && health.has_healthy() && !health.healthy())
            return true;
        if (!row->body.previous_allocation().empty() && !row->body.deployment_status().healthy())
            return true;
        if (row->client_status == state::ClientStatus::failed ||
            std::ranges::any_of(row->body.task_states(), awaits_retry) ||
            !world.node_with_id(row->node_id).checks.passes(world, row->id) ||
            has_deaf_proxy(world, world.node_with_id(row->node_id).number(), row->id))
            return true;
    }
    return false;
}

std::string difference_of_task(const World& world, const state::StateView& view,
                               const NodeProcess& node, const RunningTask& task) {
    const state::AllocationPtr row = view.allocation(task.key.allocation);
    if (!row || row->terminal()) return {};
    const std::string name = "allocation " + row->id.text() + " of " + task.job;
    if (row->body.restart_wish() != 0 && !halts_rolling_restart(world, view, *row->job))
        return name + " is in a rolling restart";
    // A task leaves the catalog before its stop. Templates may restart some task at all times.
    if (node.tasks.find(task.key)->is_stopping) return {};
    std::size_t expected = 0, listed = 0, failing = 0;
    bool passes = true;
    for (const schema::Service* const service :
         services_of(*group_named(*row->job, row->body.task_group()), task.key.task)) {
        if (service->provider() == "nomad") {
            ++expected;
            passes = passes && (service->checks().empty() || node.checks.passes(world, row->id));
        } else if (node.integrations.is_running() &&
                   !world.external.consul.has_service_of(row->id)) {
            return name + " is running, but is not registered in Consul";
        }
    }
    for (const auto& instance : state::instances_of(view.tables(), row->id)) {
        ++listed;
        if (instance->health() != Instance::PASSING) ++failing;
    }
    if (listed < expected) return name + " is running, but is not in the service catalog";
    if (passes ? listed - failing >= expected : failing > 0) return {};
    return name + (passes ? " passes its check" : " fails its check") +
           ", but the service catalog reports the opposite";
}

}  // namespace

void check_catalog(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return;
    for (const auto& instance : server->view().tables().of<state::Services>().all()) {
        const std::string why = why_outlived(world, server->view(), *instance);
        world.judge("catalog");
        if (!why.empty()) world.fail("catalog", instance->id() + " is registered, but " + why);
    }
}

std::string catalog_difference(const World& world, const state::StateView& view) {
    const bool has_any = std::ranges::any_of(
        world.scenario.jobs, [](const JobLoad& job) { return job.service || job.rolls; });
    if (!has_any || view.feature_level() < state::catalog_level) return {};
    for (const auto& instance : view.tables().of<state::Services>().all()) {
        if (machine_of(world, *instance).tasks.runs_any_of(state::to_uuid(instance->alloc_id())))
            continue;
        // A group's service stays while the restart policy of a job file delays its task.
        const auto row = view.allocation(state::to_uuid(instance->alloc_id()));
        if (world.scenario.has_job_files && row && keeps_failing(world, *row->job)) continue;
        return instance->id() + " is registered, but its task is not running";
    }
    for (const NodeProcess& node : world.nodes) {
        if (!node.reports_services()) continue;
        for (const auto& task : node.tasks.running()) {
            std::string difference = difference_of_task(world, view, node, task);
            if (!difference.empty()) return difference;
        }
    }
    return {};
}

}  // namespace drover::sim
