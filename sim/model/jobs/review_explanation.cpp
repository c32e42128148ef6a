// Judges what `eval status` and `alloc status` would tell about a plan. See
// plan_review.hpp.
#include <algorithm>
#include <array>
#include <cmath>
#include <map>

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

// `nodes_available` has each datacenter that the job names, and each that its patterns match.
bool has_true_datacenters(const PlanCase& plan, const schema::Job& job,
                          const schema::AllocMetric& metrics) {
    if (is_per_node(job) || plan.is_in_part) return true;
    std::map<std::string, std::int64_t> available;
    for (const std::string& name : job.datacenters()) {
        if (!name.contains('*')) available[name] = 0;
    }
    for (const Host& host : plan.fleet.hosts) {
        if (takes_work(*host.node) && is_in_reach(job, *host.node))
            ++available[host.node->datacenter()];
    }
    return std::ranges::equal(available, metrics.nodes_available(),
                              [](const auto& own, const schema::IntPair& shown) {
                                  return own.first == shown.key() && own.second == shown.value();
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
    const auto is_exhausted = [&](std::string_view dimension) {
        return std::ranges::count(metrics.dimension_exhausted(), dimension,
                                  &schema::IntPair::key) != 0;
    };
    for (const auto& wanted : metrics.resources_exhausted()) {
        const schema::Resources& amounts = wanted.value();
        if (wanted.key().empty() || (amounts.has_cpu() && !is_exhausted("cpu")) ||
            (amounts.has_memory_mb() && !is_exhausted("memory")) ||
            (amounts.has_cores() && !is_exhausted("cores")) || metrics.nodes_exhausted() == 0)
            return "lists resources that no task has lacked";
    }
    if (metrics.node_pool() != job.node_pool()) return "names another node pool";
    if (!has_true_datacenters(plan, job, metrics)) return "miscounts the available nodes";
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

// No version of the group asks for what the node is said to lack.
bool is_unasked(const PlanCase& plan, const std::string& group, const std::string& dimension) {
    const auto asks = [&](const schema::Task& task) {
        const schema::Resources& resources = task.resources();
        if (dimension == "cores") return resources.cores() > 0;
        return std::ranges::any_of(resources.devices(), [&](const auto& device) {
            return dimension.contains(device.name());
        });
    };
    const auto asks_in = [&](const Shared<schema::Job>& job) {
        const schema::TaskGroup* const own = find_group(*job, group);
        return own != nullptr && std::ranges::any_of(own->tasks(), asks);
    };
    return (dimension == "cores" || dimension.starts_with("devices: ")) &&
           std::ranges::none_of(plan.records.versions, asks_in) &&
           std::ranges::none_of(plan.records.instances, asks_in, &Instance::job);
}

// Only a blocked evaluation learns of new room or a higher quota.
bool has_blocked_follow_up(const PlanCase& plan) {
    const auto is_blocked = [](const schema::Evaluation& one) { return one.status() == "blocked"; };
    return is_blocked(plan.output.evaluation()) ||
           std::ranges::any_of(plan.output.created(), is_blocked) ||
           std::ranges::any_of(plan.records.waiting,
                               [&](const auto& one) { return is_blocked(*one); });
}

std::string wrong_failure(const PlanCase& plan, const schema::AllocMetricPair& failure) {
    const schema::AllocMetric& metrics = failure.value();
    if (find_group(*plan.records.job, failure.key()) == nullptr) return "names no group";
    if (!metrics.quota_exhausted().empty()) {
        if (plan.output.evaluation().quota_limit_reached().empty())
            return "does not name its quota";
        if (!has_blocked_follow_up(plan)) return "leaves no evaluation that waits for its quota";
        if (metrics.nodes_evaluated() == 0) return {};
    }
    if (is_per_node(*plan.records.job) && metrics.nodes_exhausted() == 0 &&
        metrics.quota_exhausted().empty() && runs_somewhere(plan, failure.key()))
        return "counts the nodes that its constraints rule out";
    for (const schema::IntPair& dimension : metrics.dimension_exhausted()) {
        if (is_unasked(plan, failure.key(), dimension.key()))
            return "lacks what it has not asked for: " + dimension.key();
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
    for (const schema::NodeScoreMeta& node : nodes) {
        if (std::ranges::count(nodes, node.node_id(), &schema::NodeScoreMeta::node_id) > 1)
            return "lists the scores of a node twice";
    }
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

// Nodes of one class differ in such an attribute, so the class says nothing about a new node.
bool has_unique_constraint(const schema::Job& job, const schema::Evaluation& evaluation) {
    const auto is_unique = [](const auto& one) { return one.l_target().contains(".unique."); };
    return std::ranges::any_of(job.task_groups(), [&](const schema::TaskGroup& group) {
        return std::ranges::count(evaluation.failed_tg_allocs(), group.name(),
                                  &schema::AllocMetricPair::key) != 0 &&
               (std::ranges::any_of(group.constraints(), is_unique) ||
                std::ranges::any_of(group.tasks(), [&](const schema::Task& task) {
                    return std::ranges::any_of(task.constraints(), is_unique);
                }));
    });
}

std::string wrong_follow_up(const PlanCase& plan, const schema::Evaluation& next) {
    const schema::Evaluation& own = plan.output.evaluation();
    const auto names_it = [&](const Instance& one) { return one->followup_eval_id() == next.id(); };
    // A plan that stops the failed allocation, as for an update, writes nothing else of it.
    if (next.triggered_by() == "alloc-reschedule" && plan.output.plan().stops().empty() &&
        std::ranges::none_of(plan.updated, names_it))
        return "is not named by the allocation that it is to replace";
    if (next.quota_limit_reached().empty() != next.quota_needs().empty())
        return "does not say how much of which quota it needs";
    if (next.triggered_by() == "alloc-reschedule" &&
        std::ranges::any_of(plan.records.waiting, [&](const auto& other) {
            return other->id() != own.id() && other->status() == "pending" &&
                   other->wait_until() == next.wait_until();
        }))
        return "repeats one that is waiting already";
    const auto is_outdated = [&](const Instance& one) {
        return one.is_wanted() && !plan.stops(one) && !plan.records.is_current(one);
    };
    if (next.triggered_by() == "rolling-update" &&
        (std::ranges::none_of(plan.records.instances, is_outdated) &&
         std::ranges::none_of(plan.placed, is_outdated)))
        return "has nothing left to update";
    if (next.status() == "blocked" && !is_per_node(*plan.records.job) &&
        !next.escaped_computed_class() && has_unique_constraint(*plan.records.job, own) &&
        std::ranges::all_of(plan.records.instances,
                            [&](const Instance& one) { return plan.records.is_current(one); }))
        return "relies on node classes, although a constraint names single nodes";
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
