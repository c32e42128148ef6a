// An immutable picture of the replicated state at one applied index. Cheap to copy, safe to read on
// any thread, and it stays what it is while the state moves on.
//
// Look-ups return null where there is nothing. References and ranges that come out of a view are
// valid while that view or a copy of it lives; hold the shared pointer of what must outlive it.
// Ranges run in key order: ids by the time of their minting, jobs by (namespace, id).
//
//     for (const AllocationPtr& row : view.allocations_on(node_id)) ...
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/state/allocation_range.hpp"
#include "engine/state/tables.hpp"
#include "engine/state/types.hpp"

namespace drover::state {

class StateView {
public:
    StateView();  // nothing applied, nothing stored
    explicit StateView(std::shared_ptr<const Tables> tables)
        : frozen_{std::move(tables)}, tables_{frozen_.get()} {}
    StateView(const StateView& other) : StateView{other.frozen()} {}
    // State::current() is const, so it is never moved.
    StateView(StateView&& other) noexcept = default;
    StateView& operator=(const StateView& other) {
        if (this != &other) *this = StateView{other};
        return *this;
    }
    StateView& operator=(StateView&& other) noexcept = default;
    ~StateView() = default;

    // The index of the last applied entry.
    [[nodiscard]] std::uint64_t applied_index() const { return tables_->applied_index; }
    // The last entry that changed this table; 1 where none has.
    [[nodiscard]] std::uint64_t table_index(Table table) const;
    [[nodiscard]] Digest digest() const;  // of the whole state at applied_index
    [[nodiscard]] Digest digest(Table table) const;
    [[nodiscard]] std::uint32_t feature_level() const { return tables_->feature_level; }
    [[nodiscard]] std::uint64_t rehearsals() const { return tables_->rehearsals; }

    // ---- nodes

    [[nodiscard]] NodePtr node(const Uuid& id) const;
    [[nodiscard]] TableOf<Nodes>::Range nodes() const { return tables_->of<Nodes>().all(); }
    [[nodiscard]] std::size_t node_count() const { return tables_->of<Nodes>().size(); }
    // The same nodes as a scheduler reads them.
    [[nodiscard]] const FactsByNode& node_facts() const { return tables_->derived.node_facts; }
    // What the allocations on this node that are not terminal take together.
    [[nodiscard]] Usage usage(const Uuid& node_id) const;
    // Of all nodes that have any, by id.
    [[nodiscard]] const UsageByNode& usages() const { return tables_->derived.usage_by_node; }

    // ---- jobs

    [[nodiscard]] JobPtr job(const JobKey& key) const;
    [[nodiscard]] TableOf<Jobs>::Range jobs() const { return tables_->of<Jobs>().all(); }
    [[nodiscard]] TableOf<Jobs>::Range jobs_from(const JobKey& key) const {
        return tables_->of<Jobs>().from(key);
    }
    // The stored versions (the current one among them), oldest first.
    [[nodiscard]] TableOf<JobVersions>::Range job_versions(const JobKey& key) const;
    [[nodiscard]] JobPtr job_version(const JobKey& key, std::uint64_t version) const;
    [[nodiscard]] JobSummaryPtr job_summary(const JobKey& key) const;

    // ---- evaluations

    [[nodiscard]] EvaluationPtr evaluation(const Uuid& id) const;
    [[nodiscard]] TableOf<Evaluations>::Range evaluations() const {
        return tables_->of<Evaluations>().all();
    }
    [[nodiscard]] EvaluationsByJob::Range evaluations_of(const JobKey& key) const;
    // Of these, the pending and the blocked ones.
    [[nodiscard]] EvaluationsByJob::Range waiting_evaluations_of(const JobKey& key) const;

    // ---- allocations

    [[nodiscard]] AllocationPtr allocation(const Uuid& id) const;
    [[nodiscard]] TableOf<Allocations>::Range allocations() const {
        return tables_->of<Allocations>().all();
    }
    [[nodiscard]] std::vector<AllocationPtr> allocations_on(const Uuid& node_id) const;
    // Null where nothing is stored of the node. Lives as long as the view.
    [[nodiscard]] const NodeWork* work_of(const Uuid& node_id) const;
    // Of every version and incarnation of the job; compare job->create_index() to tell them apart.
    [[nodiscard]] AllocationRange<AllocationsByJob> allocations_of(const JobKey& key) const;
    [[nodiscard]] bool has_live_allocations(const JobKey& key) const;
    [[nodiscard]] std::vector<AllocationPtr> allocations_by_evaluation(const Uuid& id) const;
    [[nodiscard]] std::vector<AllocationPtr> allocations_by_deployment(const Uuid& id) const;

    // ---- deployments

    [[nodiscard]] DeploymentPtr deployment(const Uuid& id) const;
    [[nodiscard]] TableOf<Deployments>::Range deployments() const {
        return tables_->of<Deployments>().all();
    }
    [[nodiscard]] DeploymentsByJob::Range deployments_of(const JobKey& key) const;
    // The one with the greatest create index.
    [[nodiscard]] DeploymentPtr latest_deployment(const JobKey& key) const;

    // ---- what level 2 brought

    // Null: nobody ever set one, and the defaults hold.
    [[nodiscard]] const SchedulerConfigurationPtr& scheduler_configuration() const {
        return tables_->scheduler_configuration;
    }
    [[nodiscard]] PeriodicLaunchPtr periodic_launch(const JobKey& key) const;
    // What was said of the counts of this job's groups.
    [[nodiscard]] ScalingEventsPtr scaling_events(const JobKey& key) const;
    // By ids that follow from their targets.
    [[nodiscard]] const ScalingPolicies& scaling_policies() const {
        return tables_->derived.scaling_policies;
    }
    [[nodiscard]] ScalingPolicyPtr scaling_policy(const Uuid& id) const;

    // Of any kind whose rows are messages; null where there is none.
    template <Plain Kind>
    [[nodiscard]] typename Kind::Pointer find(const typename Kind::Key& key) const {
        const auto* const row = tables_->of<Kind>().find(key);
        return row != nullptr ? row->row : nullptr;
    }

    // ---- servers

    [[nodiscard]] ServerPtr server(std::uint64_t raft_id) const;
    [[nodiscard]] TableOf<Servers>::Range servers() const { return tables_->of<Servers>().all(); }

    [[nodiscard]] const Tables& tables() const { return *tables_; }

private:
    friend class State;
    // Reads tables that go on changing. See State::current().
    explicit StateView(const Tables* changing) : tables_{changing} {}
    [[nodiscard]] const std::shared_ptr<const Tables>& frozen() const;

    // State::current() fills this on its first copy after a change. Other views always have it.
    mutable std::shared_ptr<const Tables> frozen_;
    const Tables* tables_;
};

}  // namespace drover::state
