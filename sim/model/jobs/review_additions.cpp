// Judges whether and when a plan may add an allocation. See plan_review.hpp.
#include <set>

#include "engine/base/duration.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/updates.hpp"

namespace drover::sim::model {
namespace {

// As in Nomad, one evaluation serves all replacements that are due within this time.
constexpr Duration batch_window = std::chrono::seconds{5};
constexpr Duration due_window = std::chrono::seconds{1};
// A failure that is dated further ahead comes from a wrong clock. Its delay starts at once.
constexpr Duration wrong_date = std::chrono::minutes{1};

std::string wrong_reschedule(const PlanCase& plan, const Instance& next, const Instance& failed) {
    const WallTime at = failed_at(failed);
    const Duration delay = reschedule_delay(failed);
    const auto& attempts = next->reschedule_tracker().events();
    if (attempts.empty() || attempts.rbegin()->prev_alloc_id() != failed->id())
        return "is not counted as an attempt";
    if (failed->desired_transition().force_reschedule()) return {};
    if (!has_attempt_left(failed, at)) return "exceeds the attempts";
    if (Duration{attempts.rbegin()->delay()} != delay)
        return "has a delay other than " + duration_text(delay);
    const bool has_waited = failed->followup_eval_id() == plan.output.evaluation().id();
    if (has_waited && (at > plan.now + wrong_date || at.value() == failed->modify_time()))
        return {};
    // The note of an attempt without room has overwritten the only date of such a failure.
    const bool has_lost_date = at.value() == failed->modify_time() &&
                               failed->reschedule_tracker().last_reschedule() == "no placement";
    const WallTime earliest = has_lost_date ? WallTime{failed->create_time()} : at;
    if (has_lost_date && (at < earliest || plan.now < at))
        return {};  // the clock has been set back
    if (plan.now + (has_waited || has_lost_date ? batch_window : due_window) < earliest + delay)
        return "comes before its delay of " + duration_text(delay);
    return {};
}

// Returns the newest allocation of the same name, or null.
const Instance* predecessor_of(const PlanCase& plan, const Instance& next) {
    if (const Instance* const named = plan.records.find(next->previous_allocation())) return named;
    const Instance* newest = nullptr;
    for (const Instance& one : plan.records.instances) {
        if (one->name() == next->name() && !one.is_canary() && !next.is_canary() &&
            plan.records.group_for(one) != nullptr &&
            (!is_per_node(*one.job) || one->node_id() == next->node_id()))
            newest = &one;
    }
    return newest;
}

void review_replacement(const PlanCase& plan, const Instance& next, const Instance& previous,
                        Findings& findings) {
    if (!previous.is_wanted() || previous.must_migrate() ||
        previous.job->version() != next.job->version())
        return;
    std::string wrong;
    if (next.job->type() == "sysbatch") {
        if (previous.has_ended()) wrong = "repeats work that has ended";
    } else if (is_per_node(*next.job)) {
        return;
    } else if (previous.is("failed") || is_unhealthy_surge(previous)) {
        wrong = wrong_reschedule(plan, next, previous);
    } else if (previous.is_live() && !plan.stops(previous) &&
               !disconnect_rules_of(previous).replaces) {
        wrong = "ignores replace = false";
    }
    findings.push_back(
        {Finding::reschedule,
         wrong.empty() ? "" : "the replacement of " + previous.text() + " " + wrong});
}

std::string excess_of(const PlanCase& plan, const Instance& next) {
    const schema::TaskGroup* const group = plan.records.group_for(next);
    if (group == nullptr) return next.text() + " belongs to no group that should run";
    if (is_per_node(*next.job) || plan.records.deployment_is("pending")) return {};
    std::set<std::string> names;
    for (const Instances* list : {&plan.records.instances, &plan.placed}) {
        for (const Instance& one : *list) {
            if (one->task_group() == group->name() && one.is_live() && !away_since(one) &&
                !plan.stops(one) && one.is_canary() == next.is_canary())
                names.insert(one->name());
        }
    }
    const std::int32_t limit = next.is_canary() ? group->update().canary() : group->count();
    if (std::ssize(names) > limit)
        return next.text() + " exceeds the group's " + (next.is_canary() ? "canary" : "count");
    const bool is_new_name = !next.is_canary() && next->previous_allocation().empty();
    if (is_new_name && index_in(next->name()) >= limit)
        return next.text() + " has an index beyond the count";
    return {};
}

}  // namespace

void review_additions(const PlanCase& plan, Findings& findings) {
    for (const Instance& next : plan.placed) {
        if (!plan.judges(next)) continue;
        if (!next.is_surge()) findings.push_back({Finding::count, excess_of(plan, next)});
        if (next->reschedule_tracker().last_reschedule() == "no placement")
            findings.push_back({Finding::reschedule,
                                next.text() + " inherits that its predecessor has found no room"});
        if (next.is_surge() && next->previous_allocation().empty()) continue;
        if (const Instance* const previous = predecessor_of(plan, next))
            review_replacement(plan, next, *previous, findings);
    }
}

}  // namespace drover::sim::model
