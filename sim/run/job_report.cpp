#include "sim/run/job_report.hpp"

#include <algorithm>
#include <vector>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/view.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

// "; task main: attempt 3, Driver Failure: no such image".
std::string tell_task(const client::TaskSummary& task) {
    std::string told = "; task " + task.name + ": attempt " + std::to_string(task.attempt);
    if (task.process_expected) told += ", which the driver is at";
    if (!task.state || task.state->events().empty()) return told;
    const auto& event = *task.state->events().rbegin();
    return told + ", " + event.type() + ": " + event.display_message();
}

// How the agent of its node sees an allocation that the servers do not see running.
std::string tell_agent(const World& world, const state::AllocationRow& row) {
    if (row.client_status == state::ClientStatus::running) return {};
    for (const auto& node : world.nodes) {
        if (node.id() == row.node_id) return tell_view_of(node, row.id);
    }
    return {};
}

// Those that do not run first; more of them tell no more, and this is asked again and again while a
// world settles.
std::vector<state::AllocationPtr> worth_telling(const state::StateView& view,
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

// "no place for group \"group\": nodes looked at: 3, without enough cpu: 3".
std::string tell_lack(const schema::AllocMetricPair& failed) {
    const schema::AllocMetric& metric = failed.value();
    std::string text = "\n      no place for group \"" + failed.key() + "\": ";
    if (metric.nodes_evaluated() == 0) return text + "no node is ready in its pool and datacenters";
    text += "nodes looked at: " + std::to_string(metric.nodes_evaluated());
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

// Until the blocked evaluation has been planned itself, the one that created it has the reason.
std::string tell_why_blocked(const state::StateView& view, const state::JobKey& key,
                             const schema::Evaluation& blocked) {
    std::string text;
    for (const auto& failed : blocked.failed_tg_allocs()) text += tell_lack(failed);
    if (!text.empty()) return text;
    for (const auto& evaluation : view.evaluations_of(key)) {
        if (evaluation->blocked_eval() != blocked.id()) continue;
        text.clear();
        for (const auto& failed : evaluation->failed_tg_allocs()) text += tell_lack(failed);
    }
    return text;
}

}  // namespace

std::string tell_view_of(const NodeProcess& node, const Uuid& allocation) {
    if (!node.agent_runs()) return "; its agent does not run";
    for (const auto& one : node.allocations()) {
        if (one.id != allocation) continue;
        std::string told = "; its agent says " + one.client_status;
        if (!one.client_description.empty()) told += ": " + one.client_description;
        for (const auto& task : one.tasks) told += tell_task(task);
        return told;
    }
    return "; its agent does not know it";
}

std::string tell_job(const World& world, const state::StateView& view, const std::string& job) {
    const state::JobKey key = world.key_of(job);
    std::string text;
    for (const auto& row : worth_telling(view, key)) {
        const auto& body = row->body;
        text += "\n    " + std::string{body.name()} + " version " +
                std::to_string(body.job_version()) + ": wanted " +
                std::string{body.desired_status()} + ", is " + std::string{body.client_status()};
        text += tell_agent(world, *row);
    }
    for (const auto& evaluation : view.evaluations_of(key)) {
        if (evaluation->status() == "complete" || evaluation->status() == "canceled") continue;
        text += "\n    evaluation (" + evaluation->triggered_by() + ") " + evaluation->status() +
                " " + evaluation->status_description();
        if (evaluation->status() == "blocked") text += tell_why_blocked(view, key, *evaluation);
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
