#include "engine/client/allocation/deployment_health.hpp"

#include <utility>

#include "engine/schema/status_values.hpp"

namespace drover::client {
namespace {

// Returns nullopt if nobody waits for the health of such an allocation.
std::optional<HealthRules> health_rules(const Assignment& assignment) {
    const auto& group = assignment.group();
    const bool service = assignment.job()->type() == stored_text(schema::JobType::service);
    if (!assignment.allocation()->deployment_id().empty()) {
        if (assignment.runs_to_completion() || !group.has_update()) return std::nullopt;
        if (group.update().health_check() == "manual") return std::nullopt;
        return HealthRules{Duration{group.update().min_healthy_time()},
                           Duration{group.update().healthy_deadline()},
                           group.update().health_check() != "task_states"};
    }
    if (!service || !group.has_migrate()) return std::nullopt;
    return HealthRules{Duration{group.migrate().min_healthy_time()},
                       Duration{group.migrate().healthy_deadline()},
                       group.migrate().health_check() != "task_states"};
}

}  // namespace

DeploymentHealth::DeploymentHealth(const schema::ClientAllocationRecord& record) {
    if (record.has_deployment_status())
        state_ = Decided{record.deployment_status(), record.deployment_id()};
}

bool DeploymentHealth::on_failure(const Assignment& assignment, WallTime wall) {
    if (assignment.allocation()->deployment_id().empty() || is_decided(assignment)) return false;
    decide(false, assignment, wall);
    return true;
}

bool DeploymentHealth::watch(bool may_run, const Assignment& assignment, Instant now) {
    if (is_decided(assignment) || !may_run) {
        if (std::holds_alternative<Watching>(state_)) state_ = Idle{};
    } else if (std::holds_alternative<Idle>(state_)) {
        if (const auto rules = health_rules(assignment)) state_ = Watching{{*rules, now}};
    }
    return std::holds_alternative<Watching>(state_);
}

std::optional<HealthVerdict> DeploymentHealth::evaluate(const std::vector<TaskFacts>& tasks,
                                                        const std::string& complaint,
                                                        const Assignment& assignment,
                                                        const Turn& turn) {
    auto verdict = std::get<Watching>(state_).tracker.judge(tasks, turn.now, complaint);
    if (verdict) decide(verdict->healthy, assignment, turn.wall);
    return verdict;
}

std::optional<Instant> DeploymentHealth::deadline() const {
    const auto* const watching = std::get_if<Watching>(&state_);
    return watching != nullptr ? std::optional{watching->tracker.deadline()} : std::nullopt;
}

void DeploymentHealth::store(schema::ClientAllocationRecord& record) const {
    const auto* const decided = std::get_if<Decided>(&state_);
    if (decided == nullptr) return;
    *record.mutable_deployment_status() = decided->status;
    record.set_deployment_id(decided->deployment);
}

void DeploymentHealth::report(const Assignment& assignment, schema::Allocation& update) const {
    const schema::Allocation& allocation = *assignment.allocation();
    if (allocation.has_deployment_status())
        *update.mutable_deployment_status() = allocation.deployment_status();
    const auto* const decided = std::get_if<Decided>(&state_);
    if (decided != nullptr && decided->deployment == allocation.deployment_id()) {
        update.mutable_deployment_status()->set_healthy(decided->status.healthy());
        update.mutable_deployment_status()->set_timestamp(decided->status.timestamp());
    }
    if (update.deployment_status().has_healthy())
        update.set_deployment_id(allocation.deployment_id());
}

bool DeploymentHealth::is_decided(const Assignment& assignment) const {
    return std::holds_alternative<Decided>(state_) ||
           assignment.allocation()->deployment_status().has_healthy();
}

void DeploymentHealth::decide(bool healthy, const Assignment& assignment, WallTime wall) {
    schema::AllocDeploymentStatus status;
    status.set_healthy(healthy);
    status.set_timestamp(wall.value());
    state_ = Decided{std::move(status), assignment.allocation()->deployment_id()};
}

}  // namespace drover::client
