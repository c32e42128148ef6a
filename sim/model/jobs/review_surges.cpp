// Judges how a plan starts and ends surges. See plan_review.hpp.
#include <algorithm>

#include <set>
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/surges.hpp"

namespace drover::sim::model {
namespace {

bool is_in_stops(const PlanCase& plan, const Instance& one) {
    return std::ranges::any_of(plan.output.plan().stops(), [&](const auto& node) {
        return std::ranges::count(node.allocations(), one->id(), &schema::Allocation::id) != 0;
    });
}

std::string wrong_surge(const PlanCase& plan, const Instance& surge) {
    const Instance* const old = plan.records.find(surge->surge_for());
    const schema::TaskGroup* const group = plan.records.group_for(surge);
    if (old == nullptr || group == nullptr || plan.stops(*old) || (*old)->name() != surge->name())
        return "has no old allocation";
    const bool is_retry = !surge->previous_allocation().empty();
    const bool is_update = old->job->version() != surge.job->version() &&
                           std::ranges::none_of(plan.updated, [&](const auto& one) {
                               return one->id() == (*old)->id() && one.job == surge.job;
                           });
    const std::int32_t limit =
        is_update ? group->update().max_surge() : group->migrate().max_surge();
    if (!gets_surge(plan.fleet, *old, limit))
        return "starts beside an allocation that must stop first";
    if (is_update ? !is_retry && plan.records.is_halted(*group)
                  : !is_asked_to_move(plan.fleet, *old))
        return "starts without a cause";
    std::multiset<std::string> others;
    for (const Instances* const list : {&plan.records.surges, &plan.placed}) {
        for (const Instance& one : *list) {
            const bool is_earlier = list != &plan.placed || one->id() < surge->id();
            if (one.is_surge() && one.is_wanted() && one->task_group() == group->name() &&
                is_earlier && !is_in_stops(plan, one) && plan.records.group_for(one) != nullptr)
                others.insert(one->surge_for());
        }
    }
    if (others.contains(surge->surge_for())) return "is the second surge of its name";
    return is_retry || std::ssize(others) < limit ? "" : "exceeds max_surge";
}

bool may_stop_surge(const PlanCase& plan, const Instance& surge) {
    const Host* const host = plan.fleet.host_of(surge);
    if (!has_purpose(plan.fleet, plan.records, surge) || surge.must_migrate() || host == nullptr)
        return true;
    if (is_unhealthy_surge(surge) && plan.replaces(surge)) return true;
    return host->node->status() != "ready" || host->node->has_drain_strategy() ||
           !plan.records.is_current(surge) || plan.stops(*plan.records.find(surge->surge_for()));
}

std::string wrong_stop(const PlanCase& plan, const Instance& one) {
    if (one.is_surge())
        return may_stop_surge(plan, one) ? "" : "is stopped, although its surge could go on";
    if (!only_ends_surges(plan)) {
        const schema::TaskGroup* const group = plan.records.group_for(one);
        const bool is_updated =
            group != nullptr && std::ranges::any_of(plan.placed, [&](const Instance& next) {
                return next->previous_allocation() == one->id() && next->name() == one->name();
            });
        return is_updated && !away_since(one) &&
                       gets_surge(plan.fleet, one, group->update().max_surge())
                   ? "is stopped first, despite max_surge"
                   : "";
    }
    for (const std::string& id : plan.output.plan().takeovers()) {
        const Instance& surge = *plan.records.find(id);
        if (surge->surge_for() == one->id() && surge.is_live() &&
            (is_ready_surge(surge) || !still_serves(plan.fleet, one)))
            return {};
    }
    return "is stopped before its replacement is healthy";
}

}  // namespace

bool only_ends_surges(const PlanCase& plan) {
    return plan.placed.empty() && plan.updated.empty() &&
           std::ranges::count(plan.output.created(), "surge", &schema::Evaluation::triggered_by) !=
               0;
}

void review_surges(const PlanCase& plan, Findings& findings) {
    const auto note = [&](const Instance& one, const std::string& violation) {
        findings.push_back({Finding::surge, violation.empty() ? "" : one.text() + " " + violation});
    };
    for (const Instance& one : plan.placed) {
        if (one.is_surge() && plan.judges(one)) note(one, wrong_surge(plan, one));
    }
    for (const Instance& one : plan.stopped) {
        if (plan.judges(one)) note(one, wrong_stop(plan, one));
    }
}

}  // namespace drover::sim::model
