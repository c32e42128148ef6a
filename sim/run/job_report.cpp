#include "sim/run/job_report.hpp"

#include <algorithm>
#include <vector>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/view.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Returns text such as "; task main: attempt 3, Driver Failure: no such image".
std::string describe_task(const client::TaskSummary& task) {
    std::string text = "; task " + task.name + ": attempt " + std::to_string(task.attempt);
    if (task.process_expected) text += ", active in the driver";
    if (!task.state || task.state->events().empty()) return text;
    const auto& event = *task.state->events().rbegin();
    return text + ", " + event.type() + ": " + event.display_message();
}

// If the servers do not see the allocation as running, describes its status on the node's agent.
std::string describe_on_agent(const World& world, const state::AllocationRow& row) {
    if (row.client_status == state::ClientStatus::running) return {};
    for (const auto& node : world.nodes) {
        if (node.id() == row.node_id) return describe_agent_view(node, row.id);
    }
    return {};
}

// Returns at most ten allocations, starting with those that do not run. The limit keeps the report
// cheap, because it is built repeatedly while a world converges.
std::vector<state::AllocationPtr> allocations_to_report(const state::StateView& view,
                                                        const state::JobKey& key) {
    constexpr std::size_t most = 10;
    std::vector<state::AllocationPtr> rows;
    for (const auto& row : view.allocations_of(key)) {
        if (!row->terminal() || row->body.next_allocation().empty()) rows.push_back(row);
    }
    std::stable_partition(rows.begin(), rows.end(), [](const auto& row) {
        return row->client_status != state::ClientStatus::running;
    });
    if (rows.size() > most) rows.resize(most);
    return rows;
}

// Returns text such as `cannot place group "group": nodes evaluated: 3, without enough cpu: 3`.
std::string describe_placement_failure(const schema::AllocMetricPair& failed) {
    const schema::AllocMetric& metric = failed.value();
    std::string text = "\n      cannot place group \"" + failed.key() + "\": ";
    if (metric.nodes_evaluated() == 0) return text + "no node is ready in its pool and datacenters";
    text += "nodes evaluated: " + std::to_string(metric.nodes_evaluated());
    for (const auto& one : metric.constraint_filtered())
        text += ", ruled out by " + one.key() + ": " + std::to_string(one.value());
    for (const auto& one : metric.dimension_exhausted())
        text += ", without enough " + one.key() + ": " + std::to_string(one.value());
    for (const auto& task : metric.resources_exhausted()) {
        const auto add = [&](std::int64_t amount, const char* unit) {
            if (amount == 0) return;
            text += "\n        task " + task.key() + " needs " + std::to_string(amount) + unit;
        };
        add(task.value().cpu(), " MHz");
        add(task.value().memory_mb(), " MiB");
        add(task.value().cores(), " cores");
    }
    return text;
}

// Until the blocked evaluation has been scheduled itself, the reason is recorded in the evaluation
// that created it.
std::string describe_blocked(const state::StateView& view, const state::JobKey& key,
                             const schema::Evaluation& blocked) {
    std::string text;
    for (const auto& failed : blocked.failed_tg_allocs())
        text += describe_placement_failure(failed);
    if (!text.empty()) return text;
    for (const auto& evaluation : view.evaluations_of(key)) {
        if (evaluation->blocked_eval() != blocked.id()) continue;
        text.clear();
        for (const auto& failed : evaluation->failed_tg_allocs())
            text += describe_placement_failure(failed);
    }
    return text;
}

}  // namespace

std::string describe_agent_view(const NodeProcess& node, const Uuid& allocation) {
    if (!node.agent_runs()) return "; its agent is not running";
    for (const auto& one : node.allocations()) {
        if (one.id != allocation) continue;
        std::string text = "; its agent reports " + one.client_status;
        if (!one.client_description.empty()) text += ": " + one.client_description;
        for (const auto& task : one.tasks) text += describe_task(task);
        return text;
    }
    return "; unknown to its agent";
}

std::string tell_job(const World& world, const state::StateView& view, const std::string& job) {
    const state::JobKey key = world.key_of(job);
    std::string text;
    for (const auto& row : allocations_to_report(view, key)) {
        const auto& body = row->body;
        text += "\n    " + std::string{body.name()} + " version " +
                std::to_string(body.job_version()) + ": desired " +
                std::string{body.desired_status()} + ", is " + std::string{body.client_status()};
        text += describe_on_agent(world, *row);
    }
    for (const auto& evaluation : view.evaluations_of(key)) {
        if (evaluation->status() == "complete" || evaluation->status() == "canceled") continue;
        text += "\n    evaluation (" + evaluation->triggered_by() + ") " + evaluation->status() +
                " " + evaluation->status_description();
        if (evaluation->status() == "blocked") text += describe_blocked(view, key, *evaluation);
    }
    if (const auto deployment = view.latest_deployment(key)) {
        text +=
            "\n    deployment " + deployment->status() + ": " + deployment->status_description();
        for (const auto& group : deployment->task_groups()) {
            text += "; " + group.group() + ": " + std::to_string(group.healthy_allocs()) +
                    " healthy and " + std::to_string(group.unhealthy_allocs()) + " unhealthy of " +
                    std::to_string(group.desired_total());
        }
    }
    return text;
}

}  // namespace drover::sim
