// Looks for the cause of each stop in a plan. See plan_review.hpp.
#include <algorithm>
#include <set>
#include <utility>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {
namespace {

// Returns when the leader task has started, or else the first task. 0 means never.
std::int64_t running_since(const Instance& one) {
    const auto& tasks = one.group().tasks();
    const auto leader = std::ranges::find_if(tasks, &schema::Task::leader);
    std::int64_t first = 0;
    for (const schema::TaskState& task : one->task_states()) {
        if (task.started_at() == 0 || (leader != tasks.end() && task.task() != leader->name()))
            continue;
        first = first == 0 ? task.started_at() : std::min(first, task.started_at());
    }
    return first;
}

// Returns the score of the best node when the allocation was placed.
std::optional<double> best_score(const Instance& one) {
    const auto& shown = one->metrics().score_meta_data();
    if (shown.empty()) return std::nullopt;
    return std::ranges::max(shown, {}, &schema::NodeScoreMeta::norm_score).norm_score();
}

// The original wins a tie, and so does one that runs against a replacement that does not.
bool may_lose_by_score(const Instance& one, const Instance& rival, bool is_original) {
    const Instance &original = is_original ? one : rival, &replacement = is_original ? rival : one;
    const auto old_score = best_score(original), new_score = best_score(replacement);
    if (!old_score || !new_score) return true;
    const bool replacement_wins =
        *new_score > *old_score && (replacement.is("running") || !original.is("running"));
    return replacement_wins == is_original;
}

// Both allocations have the same name, so only one of them may stay.
bool may_lose(const Instance& one, const Instance& rival, const std::string& strategy) {
    if (rival.is("complete")) return rival.job->type() == "batch";
    if (one.job->version() != rival.job->version())
        return one.job->version() < rival.job->version();
    if (!rival.is_live() || rival.is("unknown")) return false;
    const bool is_original = away_since(one).has_value();
    if (is_original == away_since(rival).has_value()) return true;
    if (strategy == "keep_original") return !is_original;
    if (strategy == "keep_replacement") return is_original;
    if (strategy != "longest_running") return may_lose_by_score(one, rival, is_original);
    if (running_since(one) == 0) return true;
    return running_since(rival) != 0 && running_since(rival) <= running_since(one);
}

bool has_lower_index(const Instance& one, const Instance& other) {
    return std::pair{one->name().size(), one->name()} <
           std::pair{other->name().size(), other->name()};
}

// Scaling down takes the highest names of the allocations that are in order.
bool is_surplus(const PlanCase& plan, const Instance& one, const schema::TaskGroup& group) {
    const schema::Job& job = *plan.records.job;
    const bool keeps_spread =
        job.type() == "service" && job.spreads_size() + group.spreads_size() > 0 &&
        std::ranges::none_of(group.volumes(), &schema::VolumeRequest::per_alloc);
    std::set<std::string> names;
    for (const Instance& other : plan.records.instances_of(group)) {
        const bool stays = other.is_wanted()
                               ? !plan.stops(other) || plan.replaces(other) ||
                                     lost_from(plan.fleet, other) || other.must_migrate()
                               : other.job->type() == "batch";
        if (stays && !other.is_canary() && other->id() != one->id() &&
            (one.is("unknown") || keeps_spread || has_lower_index(other, one)))
            names.insert(other->name());
    }
    return std::ssize(names) >= group.count();
}

bool has_cause_per_node(const PlanCase& plan, const Instance& one, const schema::TaskGroup& group) {
    const schema::Job& job = *plan.records.job;
    const Fleet rest = plan.fleet.without(one);
    const Host& host = *rest.host_of(one);
    if (!is_in_reach(job, *host.node)) return true;
    // As in Nomad, an old version leaves a node that cannot take the new one.
    if (plan.records.is_current(one)) return false;
    return takes_work(*host.node) && may_stay(plan.fleet, one, job) != Fit::yes &&
           fits_on(rest, host, {job, group, one->name()}).answer != Fit::yes;
}

bool has_cause(const PlanCase& plan, const Instance& one) {
    const JobRecords& records = plan.records;
    const schema::TaskGroup* const group = records.group_for(one);
    if (group == nullptr || one.must_migrate()) return true;
    if (one.is_surge()) return true;  // review_surges() judges it
    if (const auto lost = lost_from(plan.fleet, one); lost && *lost <= plan.now) return true;
    const bool is_absent =
        plan.fleet.host_of(one)->node->status() == "disconnected" || away_since(one);
    if (!records.is_current(one) && plan.replaces(one) &&
        (is_absent || may_stay(plan.fleet, one, *records.job) != Fit::yes))
        return true;
    if (is_per_node(*records.job)) return has_cause_per_node(plan, one, *group);
    if (records.is_obsolete_canary(one)) return true;
    for (const Instance& rival : records.instances_of(*group)) {
        const bool competes = rival.is_wanted() || is_drained_work(rival) || rival.is("complete");
        if (!competes || rival->id() == one->id() || rival->name() != one->name() ||
            rival.is_canary() != one.is_canary())
            continue;
        // The choice between two allocations of one version waits until the node has returned.
        if (plan.fleet.host_of(one)->node->status() == "disconnected" && rival.is_live() &&
            rival.job->version() == one.job->version())
            continue;
        if (may_lose(one, rival, group->disconnect().reconcile())) return true;
    }
    return !one.is_canary() && is_surplus(plan, one, *group);
}

std::string stated_reason(const PlanCase& plan, const Instance& one) {
    for (const auto& node : plan.output.plan().stops()) {
        for (const schema::Allocation& stop : node.allocations()) {
            if (stop.id() == one->id() && !stop.desired_description().empty())
                return "\n  the scheduler says: " + stop.desired_description();
        }
    }
    return "\n  the scheduler gives no reason";
}

}  // namespace

void review_stops(const PlanCase& plan, Findings& findings) {
    // A node that is down will not report the end of what it was told to stop.
    std::set<std::string> lost, stopped;
    for (const auto& node : plan.output.plan().stops()) {
        for (const schema::Allocation& one : node.allocations()) {
            stopped.insert(one.id());
            if (one.client_status() == "lost") lost.insert(one.id());
        }
    }
    for (const Instance& one : plan.records.instances) {
        const Host* const host = plan.fleet.host_of(one);
        const bool is_rescheduled = one.is("failed") && plan.reschedules(one);
        const bool is_drained = one.is_live() && one.must_migrate() && one.is_canary() &&
                                !away_since(one) && host != nullptr &&
                                host->node->status() == "ready";
        if (one.is_wanted() && (is_rescheduled || is_drained))
            findings.push_back({Finding::count, stopped.contains(one->id())
                                                    ? ""
                                                    : "the plan does not stop " + one.text()});
        if (one.is_wanted() || one.has_ended() || plan.records.group_for(one) == nullptr ||
            host == nullptr || host->node->status() != "down")
            continue;
        findings.push_back(
            {Finding::count,
             lost.contains(one->id()) ? "" : "the plan does not mark " + one.text() + " as lost"});
    }
    for (const Instance& one : plan.stopped) {
        if (!plan.judges(one)) continue;
        findings.push_back(
            {Finding::stop_cause,
             has_cause(plan, one)
                 ? ""
                 : "the plan stops " + one.text() + " without a cause" + stated_reason(plan, one)});
    }
}

}  // namespace drover::sim::model
