// Judges what `job plan`, `eval status` and `alloc status` would tell about a plan. See
// plan_review.hpp.
#include <algorithm>
#include <array>
#include <cmath>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {
namespace {

std::int64_t sum_of(const google::protobuf::RepeatedPtrField<schema::IntPair>& counts) {
    std::int64_t sum = 0;
    for (const schema::IntPair& one : counts) sum += one.key().empty() ? 0 : one.value();
    return sum;
}

// Such a reason is the constraint as the job has it: attribute, operator and value.
bool lacks_operator(const schema::IntPair& reason) {
    constexpr std::array operators{"=",      "!=",      "<",      "<=",           ">",  ">=", "==",
                                   "regexp", "version", "semver", "set_contains", "is", "not"};
    const auto gap = reason.key().find("} ");
    if (!reason.key().starts_with("${")) return false;
    return gap == std::string::npos || std::ranges::none_of(operators, [&](const char* one) {
               return std::string_view{reason.key()}.substr(gap + 2).starts_with(one);
           });
}

std::string wrong_metrics(const PlanCase& plan, const schema::Job& job,
                          const schema::AllocMetric& metrics) {
    if (sum_of(metrics.constraint_filtered()) != metrics.nodes_filtered() ||
        sum_of(metrics.dimension_exhausted()) != metrics.nodes_exhausted())
        return "does not give each refused node one reason";
    if (std::ranges::any_of(metrics.constraint_filtered(), lacks_operator))
        return "names a constraint without its operator";
    const bool has_classes = std::ranges::none_of(
        plan.fleet.hosts, [](const Host& one) { return one.node->node_class().empty(); });
    if (has_classes && (sum_of(metrics.class_filtered()) != metrics.nodes_filtered() ||
                        sum_of(metrics.class_exhausted()) != metrics.nodes_exhausted()))
        return "miscounts the classes of the refused nodes";
    for (const auto& wanted : metrics.resources_exhausted()) {
        if (wanted.key().empty() || metrics.nodes_exhausted() == 0)
            return "lists resources that no task has lacked";
    }
    if (metrics.node_pool() != job.node_pool()) return "names another node pool";
    if (metrics.nodes_filtered() + metrics.nodes_exhausted() > metrics.nodes_evaluated() ||
        metrics.nodes_evaluated() > sum_of(metrics.nodes_available()) ||
        metrics.nodes_evaluated() > metrics.nodes_in_pool())
        return "miscounts the evaluated nodes";
    return {};
}

bool runs_somewhere(const PlanCase& plan, const std::string& group) {
    const auto goes_on = [&](const Instance& one) {
        const Host* const host = plan.fleet.host_of(one);
        return one->task_group() == group && one.is_live() && !plan.stops(one) &&
               plan.records.is_current(one) && host != nullptr && takes_work(*host->node);
    };
    return std::ranges::any_of(plan.placed, goes_on) ||
           std::ranges::any_of(plan.records.instances, goes_on);
}

std::string wrong_failure(const PlanCase& plan, const schema::AllocMetricPair& failure) {
    const schema::AllocMetric& metrics = failure.value();
    if (find_group(*plan.records.job, failure.key()) == nullptr) return "names no group";
    if (!metrics.quota_exhausted().empty()) {
        if (plan.output.evaluation().quota_limit_reached().empty())
            return "does not name its quota";
        if (metrics.nodes_evaluated() == 0) return {};
    }
    if (is_per_node(*plan.records.job) && metrics.nodes_exhausted() == 0 &&
        metrics.quota_exhausted().empty() && runs_somewhere(plan, failure.key()))
        return "counts the nodes that its constraints rule out";
    for (const schema::IntPair& dimension : metrics.dimension_exhausted()) {
        if (dimension.key() != "cpu" && dimension.key() != "memory") continue;
        const auto has_amount = [&](const auto& task) {
            return (dimension.key() == "cpu" ? task.value().has_cpu()
                                             : task.value().has_memory_mb());
        };
        if (std::ranges::none_of(metrics.resources_exhausted(), has_amount))
            return "does not say how much " + dimension.key() + " it has lacked";
    }
    // A replacement may have the version, and so the pool, of the allocation that it replaces.
    for (const Instance& one : plan.records.instances) {
        if (one->task_group() == failure.key() && one.job->node_pool() == metrics.node_pool())
            return wrong_metrics(plan, *one.job, metrics);
    }
    return wrong_metrics(plan, *plan.records.job, metrics);
}

std::string wrong_scores(const Instance& one) {
    const auto& nodes = one->metrics().score_meta_data();
    const auto own = std::ranges::find(nodes, one->node_id(), &schema::NodeScoreMeta::node_id);
    if (own == nodes.end()) return "has no score for its node";
    const auto has = [&](const char* name) {
        return std::ranges::any_of(own->scores(), [&](const auto& score) {
            return score.key() == name && score.value() != 0;
        });
    };
    if (!is_per_node(*one.job) && has("preemption") == one->preempted_allocations().empty())
        return "has a wrong score for preemption";
    // The final score is a mean. Packing and affinity count even if they are 0 and not shown.
    double sum = 0;
    for (const schema::DoublePair& score : own->scores()) sum += score.value();
    for (int count = std::max(own->scores_size(), 1); count <= own->scores_size() + 2; ++count) {
        if (std::abs(sum / count - own->norm_score()) < score_tolerance) return {};
    }
    return "has a final score that is not the mean of its components";
}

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

std::string wrong_follow_up(const PlanCase& plan, const schema::Evaluation& next) {
    const schema::Evaluation& own = plan.output.evaluation();
    const auto names_it = [&](const Instance& one) { return one->followup_eval_id() == next.id(); };
    // A plan that stops the failed allocation, as for an update, writes nothing else of it.
    if (next.triggered_by() == "alloc-reschedule" && plan.output.plan().stops().empty() &&
        std::ranges::none_of(plan.updated, names_it))
        return "is not named by the allocation that it is to replace";
    if (next.previous_eval() != own.id()) return "does not name its predecessor";
    if (next.job_id() != own.job_id() || next.namespace_() != own.namespace_() ||
        next.type() != own.type() || next.priority() != own.priority())
        return "has another job, type or priority";
    return (next.status() == "blocked" ? own.blocked_eval() : own.next_eval()).empty()
               ? "is not named by its predecessor"
               : "";
}

// Without a deployment, only an evaluation after the stagger takes the update of a system job on.
bool leaves_update_behind(const PlanCase& plan) {
    const JobRecords& records = plan.records;
    const auto is_next_step = [](const schema::Evaluation& one) {
        return one.triggered_by() == "rolling-update" && one.status() == "pending";
    };
    if (records.job->type() != "system" || plan.output.plan().has_deployment() ||
        (records.deployment && !records.deployment_is("successful")) ||
        !plan.output.evaluation().failed_tg_allocs().empty() ||
        std::ranges::any_of(plan.output.created(), is_next_step) ||
        std::ranges::any_of(records.waiting, [&](const auto& one) {
            return is_next_step(*one) && one->id() != plan.output.evaluation().id();
        }))
        return false;
    return std::ranges::any_of(records.instances, [&](const Instance& one) {
        const Host* const host = plan.fleet.host_of(one);
        return one.is_live() && !plan.stops(one) && host != nullptr && takes_work(*host->node) &&
               !away_since(one) && records.group_for(one) != nullptr &&
               !has_same_tasks(*one.job, *records.job, one->task_group());
    });
}

}  // namespace

void review_explanation(const PlanCase& plan, Findings& findings) {
    if (!plan.records.should_run()) return;
    const schema::Job& job = *plan.records.job;
    const schema::Evaluation& evaluation = plan.output.evaluation();
    const auto note = [&](const std::string& subject, const std::string& violation) {
        findings.push_back(
            {Finding::explanation, violation.empty() ? "" : subject + " " + violation});
    };
    for (const Instance& one : plan.placed) {
        if (!plan.judges(one)) continue;
        note(one.text(), wrong_metrics(plan, *one.job, one->metrics()));
        note(one.text(), wrong_scores(one));
    }
    for (const auto& failure : evaluation.failed_tg_allocs())
        note("the failure of group " + failure.key(), wrong_failure(plan, failure));
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (is_per_node(job)) break;
        const auto& all = evaluation.queued_allocations();
        const auto queued = std::ranges::find(all, group.name(), &schema::IntPair::key);
        note("group " + group.name(),
             queued == all.end() || queued->value() != unplaced_in(evaluation, group.name())
                 ? "has a wrong number of queued allocations"
                 : "");
    }
    for (const auto& shown : evaluation.plan_annotations().desired_tg_updates())
        note("the plan of group " + shown.group() + " miscounts its",
             wrong_annotation(plan, shown));
    for (const schema::Evaluation& next : plan.output.created()) {
        note("the " + next.triggered_by() + " evaluation", wrong_follow_up(plan, next));
        const auto has_class = [&](const schema::BoolPair& listed) {
            return std::ranges::any_of(plan.fleet.hosts, [&](const Host& one) {
                return one.node->computed_class() == listed.key();
            });
        };
        note("the blocked evaluation", std::ranges::all_of(next.class_eligibility(), has_class)
                                           ? ""
                                           : "lists a class that no node has");
    }
    note("the plan", leaves_update_behind(plan)
                         ? "leaves an outdated allocation, and no evaluation for its update"
                         : "");
    if (plan.output.plan().has_deployment()) {
        note("the evaluation", evaluation.deployment_id() == plan.output.plan().deployment().id()
                                   ? ""
                                   : "does not name its deployment");
    }
}

}  // namespace drover::sim::model
