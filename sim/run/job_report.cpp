#include "sim/run/job_report.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/duration.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/view.hpp"
#include "engine/views/diagnosis.hpp"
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

// Describes the allocation on its node, unless the servers rightly see it as running.
std::string describe_on_agent(const World& world, const state::AllocationRow& row) {
    for (const auto& node : world.nodes) {
        if (node.id() != row.node_id) continue;
        if (row.client_status != state::ClientStatus::running)
            return describe_agent_view(node, row.id);
        if (node.lost()) return "; but " + node.name() + " is off, and the servers do not know yet";
    }
    return {};
}

// Returns at most ten allocations, starting with those that do not run.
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

std::string seconds_text(Duration time) {
    return duration_text(std::chrono::ceil<std::chrono::seconds>(time));
}

// Returns the causes that `drover job status` shows, with the end of each wait.
std::string describe_causes(const World& world, const state::StateView& view,
                            const state::JobPtr& job) {
    constexpr std::size_t most = 10;
    const views::Diagnosis diagnosis = views::diagnose(view, job, views::Amounts::nodes);
    std::string text;
    for (const schema::Cause& cause : diagnosis.causes.sorted(most)) {
        text += "\n    cause: " + (cause.group().empty() ? "" : "group " + cause.group() + ": ") +
                cause.text();
        const Duration left = WallTime{cause.wait().until()} - world.wall();
        if (left > Duration{}) text += " (for at most " + seconds_text(left) + " more)";
    }
    if (views::is_parent(*job)) {
        text += "\n    its allocations belong to its child jobs, which job.children(" + job->id() +
                ") counts: " + std::to_string(diagnosis.children);
    }
    return text;
}

// A run that is shorter than the deadlines of a job's `update` block cannot see the rollout end.
std::string describe_deployment(const World& world, const schema::Deployment& deployment) {
    std::string text =
        "\n    deployment " + deployment.status() + ": " + deployment.status_description();
    WallTime deadline{};
    for (const auto& group : deployment.task_groups()) {
        text += "; " + group.group() + ": " + std::to_string(group.healthy_allocs()) +
                " healthy and " + std::to_string(group.unhealthy_allocs()) + " unhealthy of " +
                std::to_string(group.desired_total());
        deadline = std::max(deadline, WallTime{group.require_progress_by()});
    }
    if (deployment.status() != "running" || deadline <= world.wall() ||
        world.now() < Instant{world.scenario.phases.chaos})
        return text;
    return text + "\n    its progress_deadline is at " +
           seconds_text(world.now().time_since_epoch() + (deadline - world.wall())) +
           "; to wait for that, make the phase chaos longer";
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
    }
    if (const auto deployment = view.latest_deployment(key))
        text += describe_deployment(world, *deployment);
    if (const state::JobPtr stored = view.job(key)) text += describe_causes(world, view, stored);
    return text;
}

}  // namespace drover::sim
