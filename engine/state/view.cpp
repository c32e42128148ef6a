// Look-ups, each one a search in one tree.
#include "engine/state/view.hpp"

#include "engine/schema/deployment.pb.h"
#include "engine/state/node_work.hpp"

namespace drover::state {

namespace {

template <class Pointer, class Tree, class Key>
Pointer row_or_null(const Tree& tree, const Key& key) {
    const auto* row = tree.find(key);
    return row != nullptr ? Pointer{*row} : nullptr;
}

std::shared_ptr<const Tables> frozen_copy(const Tables& tables) {
    auto copy = std::make_shared<Tables>(tables);
    copy->freeze();
    return copy;
}

const std::shared_ptr<const Tables>& no_tables() {
    static const auto none = frozen_copy({});
    return none;
}

}  // namespace

void Tables::freeze() {
    for_each_kind([this]<class Kind>(Kind) { of<Kind>().freeze(); });
    derived.allocations_by_job.freeze();
    derived.allocations_by_evaluation.freeze();
    derived.allocations_by_deployment.freeze();
    derived.evaluations_by_job.freeze();
    derived.waiting_by_job.freeze();
    derived.deployments_by_job.freeze();
    derived.active_deployments.freeze();
    derived.unsettled_by_job.freeze();
    derived.usage_by_node.freeze();
    derived.work_by_node.freeze();
    derived.node_facts.freeze();
    derived.jobs_in_use.freeze();
    derived.scaling_policies.freeze();
    derived.accessors_by_secret.freeze();
    derived.services_by_allocation.freeze();
    derived.volumes_by_node.freeze();
    derived.volumes_by_name.freeze();
    derived.volume_names.freeze();
    derived.volume_totals.freeze();
    derived.claims_by_volume.freeze();
    derived.ending_by_name.freeze();
    derived.stopping_by_node.freeze();
    derived.claims_by_job.freeze();
    derived.attachments_by_node.freeze();
    derived.attachments_by_controller.freeze();
}

StateView::StateView() : StateView{no_tables()} {}

const std::shared_ptr<const Tables>& StateView::frozen() const {
    if (!frozen_) frozen_ = frozen_copy(*tables_);
    return frozen_;
}

std::uint64_t StateView::table_index(Table table) const {
    std::uint64_t index = tables_->last_index[static_cast<std::size_t>(table)];
    return index == 0 ? 1 : index;
}

Digest StateView::digest(Table table) const {
    return tables_->digests[static_cast<std::size_t>(table)];
}

Digest StateView::digest() const {
    Digest sum;
    for (const Digest& one : tables_->digests) sum += one;
    return sum;
}

NodePtr StateView::node(const Uuid& id) const {
    return row_or_null<NodePtr>(tables_->of<Nodes>(), id);
}

Usage StateView::usage(const Uuid& node_id) const {
    const Usage* usage = tables_->derived.usage_by_node.find(node_id);
    return usage != nullptr ? *usage : Usage{};
}

JobPtr StateView::job(const JobKey& key) const {
    return row_or_null<JobPtr>(tables_->of<Jobs>(), key);
}

TableOf<JobVersions>::Range StateView::job_versions(const JobKey& key) const {
    return tables_->of<JobVersions>().between({key, 0}, {key, ~std::uint64_t{0}});
}

JobPtr StateView::job_version(const JobKey& key, std::uint64_t version) const {
    return row_or_null<JobPtr>(tables_->of<JobVersions>(), JobVersionKey{key, version});
}

PeriodicLaunchPtr StateView::periodic_launch(const JobKey& key) const {
    return row_or_null<PeriodicLaunchPtr>(tables_->of<PeriodicLaunches>(), key);
}

ScalingEventsPtr StateView::scaling_events(const JobKey& key) const {
    return row_or_null<ScalingEventsPtr>(tables_->of<ScalingEvents>(), key);
}

ScalingPolicyPtr StateView::scaling_policy(const Uuid& id) const {
    return row_or_null<ScalingPolicyPtr>(tables_->derived.scaling_policies, id);
}

JobSummaryPtr StateView::job_summary(const JobKey& key) const {
    return row_or_null<JobSummaryPtr>(tables_->of<JobSummaries>(), key);
}

EvaluationPtr StateView::evaluation(const Uuid& id) const {
    return row_or_null<EvaluationPtr>(tables_->of<Evaluations>(), id);
}

EvaluationsByJob::Range StateView::evaluations_of(const JobKey& key) const {
    return owned(tables_->derived.evaluations_by_job, key);
}

EvaluationsByJob::Range StateView::waiting_evaluations_of(const JobKey& key) const {
    return owned(tables_->derived.waiting_by_job, key);
}

AllocationPtr StateView::allocation(const Uuid& id) const {
    return row_or_null<AllocationPtr>(tables_->of<Allocations>(), id);
}

std::vector<AllocationPtr> StateView::allocations_on(const Uuid& node_id) const {
    std::vector<AllocationPtr> rows;
    const NodeWork* node = work_of(node_id);
    if (node == nullptr) return rows;
    for (const Uuid& id : node->ids()) rows.push_back(allocation(id));
    return rows;
}

const NodeWork* StateView::work_of(const Uuid& node_id) const {
    const auto* work = tables_->derived.work_by_node.find(node_id);
    return work == nullptr ? nullptr : work->get();
}

AllocationRange<AllocationsByJob> allocations_of(const Tables& tables, const JobKey& key) {
    const JobInUse* job = tables.derived.jobs_in_use.find(key);
    if (job == nullptr) return {{}, tables.of<Allocations>()};
    return {owned(tables.derived.allocations_by_job, job->number), tables.of<Allocations>()};
}

AllocationRange<AllocationsByJob> StateView::allocations_of(const JobKey& key) const {
    return state::allocations_of(*tables_, key);
}

bool StateView::has_live_allocations(const JobKey& key) const {
    const JobInUse* job = tables_->derived.jobs_in_use.find(key);
    return job != nullptr && job->live > 0;
}

namespace {

std::vector<AllocationPtr> rows_of(const StateView& view, AllocationsByOwner::Range ids) {
    std::vector<AllocationPtr> rows;
    for (auto at = ids.begin(); at != ids.end(); ++at) {
        rows.push_back(view.allocation(at.key().id));
    }
    return rows;
}

}  // namespace

std::vector<AllocationPtr> StateView::allocations_by_evaluation(const Uuid& id) const {
    return rows_of(*this, owned(tables_->derived.allocations_by_evaluation, id));
}

std::vector<AllocationPtr> StateView::allocations_by_deployment(const Uuid& id) const {
    return rows_of(*this, owned(tables_->derived.allocations_by_deployment, id));
}

DeploymentPtr StateView::deployment(const Uuid& id) const {
    return row_or_null<DeploymentPtr>(tables_->of<Deployments>(), id);
}

DeploymentsByJob::Range StateView::deployments_of(const JobKey& key) const {
    return tables_->derived.deployments_by_job.between({key, 0, Uuid{}},
                                                       {key, ~std::uint64_t{0}, greatest_id()});
}

DeploymentPtr StateView::latest_deployment(const JobKey& key) const {
    const DeploymentsByJob::Range all = deployments_of(key);
    if (all.empty()) return nullptr;
    auto latest = all.past();
    latest.previous();
    return latest.row();
}

ServerPtr StateView::server(std::uint64_t raft_id) const {
    return row_or_null<ServerPtr>(tables_->of<Servers>(), raft_id);
}

}  // namespace drover::state
