#include "engine/client/services/service_set.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include "engine/base/quoted.hpp"

namespace drover::client {
namespace {

using Registration = schema::ServiceRegistration;

CheckSubject subject_of(const CheckTarget& target, const Serving& serving) {
    CheckSubject subject;
    for (const ServingTask& task : serving.tasks) {
        if (!target.task.empty() && task.name != target.task) continue;
        subject.runs = true;
        subject.starts += task.attempt;
        if (task.kind == TaskKind::main || !target.task.empty()) subject.may_be_restarted = true;
    }
    return subject;
}

// Ranks statuses from best to worst. An unknown status ranks below passing, since it may be
// failing.
int badness(CheckStatus status) {
    constexpr std::array order{CheckStatus::passing, CheckStatus::warning, CheckStatus::unknown,
                               CheckStatus::pending, CheckStatus::critical};
    return static_cast<int>(std::ranges::find(order, status) - order.begin());
}

Registration::Health health_of(CheckStatus worst) {
    switch (worst) {
        case CheckStatus::passing:
            return Registration::PASSING;
        case CheckStatus::warning:
            return Registration::WARNING;
        case CheckStatus::pending:
            return Registration::PENDING;
        case CheckStatus::critical:
            return Registration::FAILING;
        case CheckStatus::unknown:
            break;
    }
    return Registration::UNCHANGED;
}

}  // namespace

std::vector<std::string> ServiceSet::reconcile(Serving serving, const Assignment& assignment,
                                               Turn& turn) {
    if (serving_ == serving) return {};
    serving_ = std::move(serving);
    instances_.clear();
    const std::vector<ServiceProblem> known = std::exchange(problems_, {});
    const auto add = [&](const ServingTask& owner) {
        const ServicePlan plan = plan_services(turn.config, assignment, owner.name,
                                               owner.network.get(), owner.variables);
        instances_.insert(instances_.end(), plan.instances.begin(), plan.instances.end());
        problems_.insert(problems_.end(), plan.problems.begin(), plan.problems.end());
    };
    if (serving_->is_group_open) add({});
    for (const ServingTask& task : serving_->tasks) add(task);
    announce(assignment.id(), turn);
    reconcile_checks(turn);
    is_resumed_ = false;
    std::vector<std::string> fresh;
    for (const ServiceProblem& one : problems_) {
        if (std::ranges::find(known, one) == known.end()) fresh.push_back(one.text);
    }
    return fresh;
}

void ServiceSet::reconcile_checks(Turn& turn) {
    std::map<std::string, Check> before = std::exchange(checks_, {});
    due_.clear();
    for (const ServiceInstancePtr& instance : instances_) {
        for (const CheckTargetPtr& target : instance->checks) {
            const CheckSubject subject = subject_of(*target, *serving_);
            checks_.insert(before.extract(target->id));
            Check& check =
                checks_.try_emplace(target->id, target, subject, is_resumed_, turn).first->second;
            check.reconcile(subject, turn);
            if (const auto at = check.deadline()) due_.emplace(*at, target->id);
        }
    }
}

void ServiceSet::announce(const Uuid& allocation, Turn& turn) {
    AnnounceServices all{allocation, {}};
    std::ranges::copy_if(instances_, std::back_inserter(all.instances),
                         [](const ServiceInstancePtr& one) { return one->is_in_consul; });
    const bool had_any = std::exchange(has_announced_, !all.instances.empty());
    if (had_any || has_announced_ || is_resumed_) turn.ask(std::move(all));
}

template <class Change>
bool ServiceSet::change_check(const std::string& id, Check& check, Change change) {
    const CheckStatus before = check.summary().status;
    if (const auto at = check.deadline()) due_.erase({*at, id});
    change();
    if (const auto at = check.deadline()) due_.emplace(*at, id);
    return check.summary().status != before || check.wants_restart();
}

bool ServiceSet::probe_due(Turn& turn) {
    bool has_changed = false;
    while (!due_.empty() && due_.begin()->first <= turn.now) {
        const auto found = checks_.find(due_.begin()->second);
        Check& check = found->second;
        has_changed |= change_check(found->first, check, [&] { check.advance(++probes_, turn); });
    }
    return has_changed;
}

bool ServiceSet::on(const ProbeEnded& event, Turn& turn) {
    const auto found = checks_.find(event.key.check);
    if (found == checks_.end()) return false;
    return change_check(found->first, found->second, [&] { found->second.on(event, turn); });
}

std::optional<Instant> ServiceSet::deadline() const {
    if (due_.empty()) return std::nullopt;
    return due_.begin()->first;
}

std::vector<CheckTargetPtr> ServiceSet::needing_restart() const {
    std::vector<CheckTargetPtr> failed;
    for (const auto& [id, check] : checks_) {
        if (check.wants_restart()) failed.push_back(check.summary().target);
    }
    return failed;
}

std::string ServiceSet::complaint() const {
    if (!serving_) return "The tasks were not found again";
    for (const ServiceProblem& one : problems_) {
        if (one.blocks_health) return one.text;
    }
    for (const auto& [id, check] : checks_) {
        if (!check.blocks_health()) continue;
        const CheckSummary& state = check.summary();
        // The check of a task that has finished is not expected to pass.
        if (!state.target->task.empty() && !check.deadline()) continue;
        return "Check " + quoted(state.target->check.name()) + " of service " +
               quoted(state.target->service) + " was not passing" +
               (state.latest.output.empty() ? "" : " (" + quoted(state.latest.output) + ")");
    }
    return {};
}

std::optional<std::string> ServiceSet::failing_check() const {
    if (!serving_) return std::nullopt;
    bool is_unknown = false;
    for (const auto& [id, check] : checks_) {
        const CheckSummary& state = check.summary();
        if (!check.blocks_health() || (!state.target->task.empty() && !check.deadline())) continue;
        is_unknown = true;
        if (state.status != CheckStatus::unknown)
            return "check " + quoted(state.target->check.name()) + " of service " +
                   quoted(state.target->service);
    }
    return is_unknown ? std::nullopt : std::optional<std::string>{""};
}

void ServiceSet::report(schema::ServiceReport& report) const {
    for (const ServiceInstancePtr& instance : instances_) {
        const schema::Service& service = instance->service;
        if (service.provider() != "nomad") continue;
        CheckStatus worst = CheckStatus::passing;
        for (const CheckTargetPtr& target : instance->checks) {
            const CheckStatus status = checks_.at(target->id).summary().status;
            if (badness(status) > badness(worst)) worst = status;
        }
        Registration& registration = *report.add_instances();
        registration.set_id(instance->id);
        registration.set_service_name(service.name());
        *registration.mutable_tags() = service.tags();
        registration.set_address(instance->address);
        registration.set_port(instance->port);
        registration.set_health(health_of(worst));
        registration.set_weight(service.weights().passing());
        registration.set_warning_weight(service.weights().warning());
    }
}

std::vector<CheckSummary> ServiceSet::checks() const {
    std::vector<CheckSummary> all;
    all.reserve(checks_.size());
    for (const auto& [id, check] : checks_) all.push_back(check.summary());
    return all;
}

}  // namespace drover::client
