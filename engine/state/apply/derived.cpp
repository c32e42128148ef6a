// The derived indexes: one function in, one function out for each kind of row, used both while
// entries are applied and for the rebuild after a restore, so that the two cannot differ.
#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/canonical.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/node_work.hpp"
#include "engine/state/quotas/claims.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/state.hpp"
#include "engine/state/writer.hpp"

namespace drover::state {

namespace {

JobKey job_of(const schema::Evaluation& row) { return JobKey{row.namespace_(), row.job_id()}; }
JobKey job_of(const schema::Deployment& row) { return JobKey{row.namespace_(), row.job_id()}; }

std::uint64_t class_key_of(const schema::Node& node) {
    if (node.computed_class().empty()) return 0;
    return std::max<std::uint64_t>(schema::hash128(node.computed_class(), 0).low, 1);
}

using Rows = std::vector<AllocationPtr>;

bool is_restarting(const AllocationRow& row) {
    return !row.terminal() && row.body.restart_wish() != 0;
}

// Of `count` rows that are alike to the job; its number.
std::uint64_t use_job(Derived& derived, const AllocationRow& like, std::uint64_t count) {
    const JobKey key = job_of(like);
    const JobInUse* before = derived.jobs_in_use.find(key);
    JobInUse job = before != nullptr ? *before : JobInUse{++derived.job_numbers, 0, 0};
    job.stored += count;
    if (!like.terminal()) job.live += count;
    if (is_restarting(like)) job.restarting += count;
    derived.jobs_in_use.put(key, job);
    return job.number;
}

void enter_job(Derived& derived, const AllocationRow& row) {
    const std::uint64_t number = use_job(derived, row, 1);
    derived.allocations_by_job.put({number, row.id}, Present{});
}

void leave_job(Derived& derived, const AllocationRow& row) {
    const JobKey key = job_of(row);
    JobInUse job = *derived.jobs_in_use.find(key);
    --job.stored;
    if (!row.terminal()) --job.live;
    if (is_restarting(row)) --job.restarting;
    derived.allocations_by_job.erase({job.number, row.id});
    if (job.stored == 0)
        derived.jobs_in_use.erase(key);
    else
        derived.jobs_in_use.put(key, job);
}

bool same_for_its_job(const AllocationRow& before, const AllocationRow& now) {
    return before.terminal() == now.terminal() && before.body.job_id() == now.body.job_id() &&
           before.body.namespace_() == now.body.namespace_() &&
           is_restarting(before) == is_restarting(now);
}

// Below whom it belongs to, where there is one: many have no deployment.
template <class OwnerOf>
void move_owner(AllocationsByOwner& tree, const AllocationRow* before, const AllocationRow* now,
                OwnerOf owner_of) {
    const Uuid had = before != nullptr ? owner_of(*before) : Uuid{};
    const Uuid has = now != nullptr ? owner_of(*now) : Uuid{};
    if (had == has) return;
    if (had != Uuid{}) tree.erase({had, before->id});
    if (has != Uuid{}) tree.put({has, now->id}, Present{});
}

void use_node(UsageByNode& usage, const Uuid& node, const Usage& more) {
    const Usage* before = usage.find(node);
    Usage now = before != nullptr ? *before : Usage{};
    now += more;
    usage.put(node, now);
}

void free_node(UsageByNode& usage, const AllocationRow& row) {
    Usage now = *usage.find(row.node_id);
    now -= row.usage;
    if (now.allocations == 0)
        usage.erase(row.node_id);
    else
        usage.put(row.node_id, now);
}

template <class Edit>
void edit_work(WorkByNode& work, const Uuid& node, const Edit& edit) {
    const auto* before = work.find(node);
    auto now =
        before != nullptr ? std::make_shared<NodeWork>(**before) : std::make_shared<NodeWork>();
    edit(*now);
    if (now->total() == 0)
        work.erase(node);
    else
        work.put(node, std::move(now));
}

// Reports of the node's own are no work for it.
void note_work(WorkByNode& work, const AllocationRow* before, const AllocationRow* now,
               std::uint64_t index) {
    const bool leaves = before != nullptr && (now == nullptr || now->node_id != before->node_id);
    const bool comes = now != nullptr && (before == nullptr || leaves);
    if (leaves) {
        edit_work(work, before->node_id, [&](NodeWork& one) { one.removed(before->id, index); });
    }
    if (now == nullptr) return;
    const std::uint64_t changed = now->body.alloc_modify_index();
    if (!comes && changed == before->body.alloc_modify_index()) return;
    edit_work(work, now->node_id, [&](NodeWork& one) { one.changed(now->id, changed, comes); });
}

void note_ending(Derived& derived, const AllocationRow* before, const AllocationRow* now) {
    if (before != nullptr && is_ending(*before)) {
        derived.ending_by_name.erase({name_hash(*before), before->id});
        if (is_stopping(*before)) free_node(derived.stopping_by_node, *before);
    }
    if (now != nullptr && is_ending(*now)) {
        derived.ending_by_name.put({name_hash(*now), now->id}, Present{});
        if (is_stopping(*now)) use_node(derived.stopping_by_node, now->node_id, now->usage);
    }
}

void note_unsettled(Derived& derived, const AllocationRow* before, const AllocationRow* now) {
    const bool was = before != nullptr && is_unsettled(*before);
    const bool is = now != nullptr && is_unsettled(*now);
    if (was && is && before->job == now->job) return;
    if (was) derived.unsettled_by_job.erase({job_of(*before), before->id});
    if (is) derived.unsettled_by_job.put({job_of(*now), now->id}, Present{});
}

}  // namespace

void index_consumption(Derived& derived, const ConsumerKey& consumer, const Consumption& each,
                       std::int64_t count) {
    const Consumption* const before = derived.consumption.find(consumer);
    Consumption sum = before != nullptr ? *before : Consumption{};
    sum.add(each, count);
    if (sum == Consumption{})
        derived.consumption.erase(consumer);
    else
        derived.consumption.put(consumer, std::move(sum));
}

void index_allocation(Derived& derived, const AllocationRow* before, const AllocationRow* now,
                      std::uint64_t index) {
    note_work(derived.work_by_node, before, now, index);
    note_ending(derived, before, now);
    note_unsettled(derived, before, now);
    auto evaluation = [](const AllocationRow& row) { return to_uuid(row.body.eval_id()); };
    auto deployment = [](const AllocationRow& row) { return to_uuid(row.body.deployment_id()); };
    move_owner(derived.allocations_by_evaluation, before, now, evaluation);
    move_owner(derived.allocations_by_deployment, before, now, deployment);
    if (before == nullptr || now == nullptr || !same_for_its_job(*before, *now)) {
        if (before != nullptr) leave_job(derived, *before);
        if (now != nullptr) enter_job(derived, *now);
    }
    const bool used = before != nullptr && !before->terminal();
    const bool uses = now != nullptr && !now->terminal();
    if (!used || !uses || before->job != now->job || before->usage != now->usage) {
        if (uses) index_consumption(derived, consumer_of(*now), consumption_of(*now), 1);
        if (used) index_consumption(derived, consumer_of(*before), consumption_of(*before), -1);
    }
    if (used && uses && before->node_id == now->node_id && before->usage == now->usage) return;
    if (used) free_node(derived.usage_by_node, *before);
    if (uses) use_node(derived.usage_by_node, now->node_id, now->usage);
}

void index_placed_together(Derived& derived, const Rows& rows, std::uint64_t index) {
    const AllocationRow& first = *rows.front();
    const std::uint64_t job = use_job(derived, first, rows.size());
    index_consumption(derived, consumer_of(first), consumption_of(first), std::ssize(rows));
    const Uuid evaluation = to_uuid(first.body.eval_id());
    const Uuid deployment = to_uuid(first.body.deployment_id());
    for (const AllocationPtr& row : rows) {
        derived.allocations_by_job.put({job, row->id}, Present{});
        if (row->terminal()) note_ending(derived, nullptr, row.get());
        note_unsettled(derived, nullptr, row.get());
        if (evaluation != Uuid{}) {
            derived.allocations_by_evaluation.put({evaluation, row->id}, Present{});
        }
        if (deployment != Uuid{}) {
            derived.allocations_by_deployment.put({deployment, row->id}, Present{});
        }
    }
    // Each node is written once, however many of them it got.
    std::vector<const AllocationRow*> by_node;
    by_node.reserve(rows.size());
    for (const AllocationPtr& row : rows) by_node.push_back(row.get());
    std::ranges::stable_sort(by_node, {}, &AllocationRow::node_id);
    for (auto begin = by_node.begin(); begin != by_node.end();) {
        const Uuid& node = (*begin)->node_id;
        const auto end = std::find_if(begin, by_node.end(),
                                      [&](const auto* row) { return row->node_id != node; });
        Usage usage;
        edit_work(derived.work_by_node, node, [&](NodeWork& work) {
            for (auto at = begin; at != end; ++at) {
                work.changed((*at)->id, index, true);
                if (!(*at)->terminal()) usage += (*at)->usage;
            }
        });
        if (usage != Usage{}) use_node(derived.usage_by_node, node, usage);
        begin = end;
    }
}

void index_evaluation(Derived& derived, const EvaluationPtr& row) {
    Uuid id = to_uuid(row->id());
    derived.evaluations_by_job.put({job_of(*row), id}, row);
    if (is_waiting(*row))
        derived.waiting_by_job.put({job_of(*row), id}, row);
    else
        derived.waiting_by_job.erase({job_of(*row), id});
}

void unindex_evaluation(Derived& derived, const schema::Evaluation& row) {
    Uuid id = to_uuid(row.id());
    derived.evaluations_by_job.erase({job_of(row), id});
    derived.waiting_by_job.erase({job_of(row), id});
}

void index_deployment(Derived& derived, const DeploymentPtr& row) {
    const Uuid id = to_uuid(row->id());
    derived.deployments_by_job.put({job_of(*row), row->create_index(), id}, row);
    if (has_ended(*row))
        derived.active_deployments.erase({job_of(*row), id});
    else
        derived.active_deployments.put({job_of(*row), id}, Present{});
}

void unindex_deployment(Derived& derived, const schema::Deployment& row) {
    const Uuid id = to_uuid(row.id());
    derived.deployments_by_job.erase({job_of(row), row.create_index(), id});
    derived.active_deployments.erase({job_of(row), id});
}

void index_node(Derived& derived, const NodePtr& row) {
    const Uuid id = to_uuid(row->id());
    derived.node_facts.put(id,
                           {row, capacity_of(*row), class_key_of(*row), ready_for_placement(*row)});
}

void unindex_node(Derived& derived, const Uuid& id) { derived.node_facts.erase(id); }

Derived rebuild_derived(const Tables& tables) {
    Derived derived;
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        index_allocation(derived, nullptr, row.get(), 0);
    }
    for (const EvaluationPtr& row : tables.of<Evaluations>().all()) index_evaluation(derived, row);
    for (const DeploymentPtr& row : tables.of<Deployments>().all()) index_deployment(derived, row);
    for (const NodePtr& row : tables.of<Nodes>().all()) index_node(derived, row);
    for (const JobPtr& row : tables.of<Jobs>().all()) index_job(derived, nullptr, row.get());
    return derived;
}

}  // namespace drover::state
