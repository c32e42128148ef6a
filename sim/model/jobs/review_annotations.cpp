// Judges the counts that `job plan` and `eval status` show for each group. See plan_review.hpp.
#include <algorithm>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"

namespace drover::sim::model {
namespace {

std::uint64_t count_in(const Instances& all, const std::string& group, const auto& condition) {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        all, [&](const Instance& one) { return one->task_group() == group && condition(one); }));
}

std::int64_t unplaced_in(const schema::Evaluation& evaluation, const std::string& group) {
    const auto& failures = evaluation.failed_tg_allocs();
    const auto own = std::ranges::find(failures, group, &schema::AllocMetricPair::key);
    return own == failures.end() ? 0 : 1 + own->value().coalesced_failures();
}

// The counts say what the scheduler wanted, so they include what has found no node.
std::string wrong_annotation(const PlanCase& plan, const schema::DesiredUpdates& shown) {
    const std::string& group = shown.group();
    const auto before = [&](const Instance& one) -> const Instance& {
        return *plan.records.find(one->id());
    };
    const std::uint64_t wanted =
        count_in(plan.placed, group, [](const auto&) { return true; }) +
        static_cast<std::uint64_t>(unplaced_in(plan.output.evaluation(), group));
    const std::uint64_t additions =
        shown.place() + shown.canary() + shown.destructive_update() + shown.migrate();
    if (plan.records.job->type() == "service"
            ? additions != wanted
            : additions < count_in(plan.placed, group, [](const auto&) { return true; }))
        return "placements";
    if (shown.in_place_update() < count_in(plan.updated, group, [&](const Instance& one) {
            return one->job_version() != before(one)->job_version() && !away_since(one);
        }))
        return "updates in place";
    // A system job's update also counts the nodes that the new version leaves.
    if (shown.stop() + (is_per_node(*plan.records.job) ? shown.destructive_update() : 0) <
        count_in(plan.stopped, group, [&](const Instance& one) {
            return plan.records.group_for(one) != nullptr && !plan.replaces(one) &&
                   !one.must_migrate() && !one.is_canary();
        }))
        return "stops";
    if (shown.preemptions() < count_in(plan.placed, group, [](const Instance& one) {
            return !one->preempted_allocations().empty();
        }))
        return "preemptions";
    if (shown.disconnect() < count_in(plan.updated, group, [&](const Instance& one) {
            return one.is("unknown") && !before(one).is("unknown") && !away_since(before(one)) &&
                   one->previous_allocation().empty();
        }))
        return "disconnects";
    if (is_per_node(*plan.records.job)) return {};
    // Whatever is live and stays as it is counts as ignored.
    if (shown.ignore() + shown.destructive_update() + shown.in_place_update() <
        count_in(plan.records.instances, group, [&](const Instance& one) {
            return one.is_live() && plan.records.group_for(one) != nullptr && !plan.stops(one) &&
                   !plan.replaces(one) && one.is("running") && !lost_from(plan.fleet, one) &&
                   !one.must_migrate();
        }))
        return "unchanged allocations";
    if (shown.reconnect() < count_in(plan.updated, group, [&](const Instance& one) {
            return away_since(before(one)) && !away_since(one);
        }))
        return "reconnects";
    if (shown.reschedule_now() < count_in(plan.records.instances, group, [&](const Instance& one) {
            return one.is("failed") && one.is_wanted() && !one.must_migrate() &&
                   plan.records.is_current(one) && plan.replaces(one);
        }))
        return "reschedules";
    return {};
}

std::int64_t queued_in(const schema::Evaluation& evaluation, const std::string& group) {
    const auto& all = evaluation.queued_allocations();
    const auto queued = std::ranges::find(all, group, &schema::IntPair::key);
    return queued == all.end() ? -1 : queued->value();
}

// Names a count that is higher than the allocations that it could mean.
std::string inflated_annotation(const PlanCase& plan, const schema::DesiredUpdates& shown) {
    const auto existing = [&](const auto& condition) {
        return count_in(plan.records.instances, shown.group(), condition) +
               count_in(plan.records.surges, shown.group(), condition);
    };
    const auto any = [](const Instance&) { return true; };
    if (shown.reconnect() > existing([](const Instance& one) { return away_since(one); }))
        return "reconnects";
    if (shown.disconnect() > existing([&](const Instance& one) {
            const Host* const host = plan.fleet.host_of(one);
            return host != nullptr && is_unreachable(host->node->status());
        }))
        return "disconnects";
    if (shown.migrate() > existing([&](const Instance& one) {
            const Host* const host = plan.fleet.host_of(one);
            return one.must_migrate() || !one->desired_transition().move_to().empty() ||
                   (host != nullptr && host->node->has_drain_strategy());
        }))
        return "migrations";
    if (shown.in_place_update() + shown.destructive_update() > existing([&](const Instance& one) {
            return !plan.records.is_current(one) || !is_same_job(*one.job, *plan.records.job) ||
                   one.job->create_index() != plan.records.job->create_index();
        }))
        return "updates";
    if (shown.preemptions() > 0 && plan.output.plan().preemptions().empty()) return "preemptions";
    const auto queued =
        std::max<std::int64_t>(queued_in(plan.output.evaluation(), shown.group()), 0);
    if (is_per_node(*plan.records.job) &&
        shown.place() >
            count_in(plan.placed, shown.group(), any) + static_cast<std::uint64_t>(queued))
        return "placements";
    return shown.stop() > existing(any) ? "stops" : "";
}

// The scheduler stops a failed allocation when it places the replacement.
bool omits_stopped_failures(const PlanCase& plan, const schema::DesiredUpdates& shown) {
    return shown.stop() + shown.destructive_update() <
           count_in(
               plan.records.instances, shown.group(),
               [&](const Instance& one) {
                   return one.is("failed") && one.is_wanted() && !one.must_migrate() &&
                          plan.reschedules(one);
               });
}

}  // namespace

void review_annotations(const PlanCase& plan, Findings& findings) {
    if (!plan.records.should_run()) return;
    const schema::Job& job = *plan.records.job;
    const schema::Evaluation& evaluation = plan.output.evaluation();
    const auto note = [&](const std::string& group, const std::string& what) {
        findings.push_back(
            {Finding::explanation,
             what.empty() ? "" : "the plan of group " + group + " miscounts its " + what});
    };
    const auto& annotations = evaluation.plan_annotations().desired_tg_updates();
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (is_per_node(job)) break;
        const std::string& name = group.name();
        note(name, queued_in(evaluation, name) != unplaced_in(evaluation, name)
                       ? "queued allocations"
                       : "");
        const bool is_shown =
            std::ranges::count(annotations, name, &schema::DesiredUpdates::group) == 1;
        note(name, is_shown == plan.keeps_annotations ? "" : "changes");
    }
    for (const schema::DesiredUpdates& shown : annotations) {
        note(shown.group(), wrong_annotation(plan, shown));
        note(shown.group(), inflated_annotation(plan, shown));
        note(shown.group(), omits_stopped_failures(plan, shown) ? "stops" : "");
    }
}

}  // namespace drover::sim::model
