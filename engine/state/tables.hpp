// All tables of the state as one copyable value: the replicated ones, and the derived indexes that
// are kept beside them, forked with them, and left out of digest and snapshot because they can be
// rebuilt. Only TableWriter writes here, so that rows, indexes and digest cannot part.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "engine/state/consumption.hpp"
#include "engine/state/cow_tree.hpp"
#include "engine/state/kinds.hpp"

namespace drover::state {

class NodeWork;

// An id below the thing it belongs to.
template <class Owner>
struct OwnedKey {
    Owner owner;
    Uuid id;
    friend auto operator<=>(const OwnedKey&, const OwnedKey&) = default;
};

[[nodiscard]] inline Uuid greatest_id() {
    Uuid id;
    id.bytes.fill(0xff);
    return id;
}

template <class Tree, class Owner>
[[nodiscard]] auto owned(const Tree& tree, const Owner& owner) {
    return tree.between({owner, Uuid{}}, {owner, greatest_id()});
}

struct ClaimKey {
    JobKey job;
    std::string allocation_name, volume_name;
    friend auto operator<=>(const ClaimKey&, const ClaimKey&) = default;
};

// A deployment below its job, in the order in which they were made.
struct DeploymentPlace {
    JobKey owner;
    std::uint64_t create_index{};
    Uuid id;
    friend auto operator<=>(const DeploymentPlace&, const DeploymentPlace&) = default;
};

// An instance of a service below its allocation.
struct InstancePlace {
    Uuid owner;
    InstanceKey instance;
    friend auto operator<=>(const InstancePlace&, const InstancePlace&) = default;
};

// A job that has allocations. The number stands for its key where there is an entry for each of
// them; which one it has tells nothing.
struct JobInUse {
    std::uint64_t number{};
    std::uint64_t stored{};
    std::uint64_t live{};  // of these, not terminal
    // Of the live ones, those that request or hold a restart slot.
    std::uint64_t restarting{};
};

// Sums over the dynamic host volumes of one node.
struct VolumeTotals {
    std::int64_t stored{};
    std::int64_t live{};   // without those whose creation has failed
    std::int64_t bytes{};  // what the live ones take of the node's volumes directory
    friend bool operator==(const VolumeTotals&, const VolumeTotals&) = default;
};

// What a scheduler asks of every node, side by side: it walks over these, and opens the message of
// those nodes only that stand for their class.
struct NodeFacts {
    NodePtr node;
    Capacity capacity;
    std::uint64_t class_key{};  // a hash of the computed class; 0: nobody classified the node
    bool ready = false;         // for placements
};

template <class Kind>
using TableOf = CowTree<typename Kind::Key, typename Kind::Stored>;
using JobTable = TableOf<Jobs>;
using JobVersionTable = TableOf<JobVersions>;
using AllocationTable = TableOf<Allocations>;

// A new type of index also needs its place in tree_instances.cpp.
using AllocationsByOwner = CowTree<OwnedKey<Uuid>, Present>;
using AllocationsByJob = CowTree<OwnedKey<std::uint64_t>, Present>;
using AllocationsByName = CowTree<OwnedKey<std::uint64_t>, Present>;  // below a hash of the name
using JobsInUse = CowTree<JobKey, JobInUse>;
using EvaluationsByJob = CowTree<OwnedKey<JobKey>, EvaluationPtr>;
using DeploymentsByJob = CowTree<DeploymentPlace, DeploymentPtr>;
using ActiveDeployments = CowTree<OwnedKey<JobKey>, Present>;
using UsageByNode = CowTree<Uuid, Usage>;
using FactsByNode = CowTree<Uuid, NodeFacts>;
using ScalingPolicies = CowTree<Uuid, ScalingPolicyPtr>;
using AccessorsBySecret = CowTree<std::string, Uuid>;
using ServicesByAllocation = CowTree<InstancePlace, Services::Pointer>;
using VolumesByNode = CowTree<OwnedKey<Uuid>, HostVolumes::Pointer>;
using VolumesByName = CowTree<OwnedKey<JobKey>, HostVolumes::Pointer>;  // the ID is the node's
using VolumeNamesByNode = CowTree<OwnedKey<std::pair<Uuid, std::string>>, Present>;
using VolumeTotalsByNode = CowTree<Uuid, VolumeTotals>;
using ClaimsByVolume = AllocationsByOwner;
using ClaimsByJob = CowTree<ClaimKey, VolumeClaims::Pointer>;
using AttachmentsByNode = CowTree<std::pair<Uuid, CsiAttachments::Key>, CsiAttachments::Pointer>;
using ConsumptionSums = CowTree<ConsumerKey, Consumption>;
using WorkByNode = CowTree<Uuid, std::shared_ptr<const NodeWork>>;

struct Derived {
    JobsInUse jobs_in_use;
    std::uint64_t job_numbers = 0;  // how many were given out
    AllocationsByJob allocations_by_job;
    AllocationsByOwner allocations_by_evaluation;
    AllocationsByOwner allocations_by_deployment;
    AllocationsByName ending_by_name;  // those for which is_ending() holds: few
    EvaluationsByJob evaluations_by_job;
    EvaluationsByJob waiting_by_job;  // of these, the pending and blocked ones: few
    DeploymentsByJob deployments_by_job;
    ActiveDeployments active_deployments;  // of these, those that have not ended: few
    UsageByNode usage_by_node;  // sums over allocations that are not terminal; no row: nothing
    UsageByNode stopping_by_node;  // likewise over those for which is_stopping() holds
    ConsumptionSums consumption;
    // The allocations whose share of a quota depends on other rows of their job: few.
    CowTree<OwnedKey<JobKey>, Present> unsettled_by_job;
    WorkByNode work_by_node;
    FactsByNode node_facts;
    ScalingPolicies scaling_policies;  // what the jobs say of their own scaling
    AccessorsBySecret accessors_by_secret;
    ServicesByAllocation services_by_allocation;
    VolumesByNode volumes_by_node;
    VolumesByName volumes_by_name;  // without those whose creation has failed
    VolumeNamesByNode volume_names;  // likewise
    VolumeTotalsByNode volume_totals;
    ClaimsByVolume claims_by_volume;
    ClaimsByJob claims_by_job;
    AttachmentsByNode attachments_by_node;
    AttachmentsByNode attachments_by_controller;  // only those that need a controller now
};

// Rows are found by their kind: `tables.of<Nodes>().find(id)`.
struct Tables : PerKind<TableOf> {
    std::uint64_t applied_index = 0;
    std::uint32_t feature_level = 0;  // 0: the log never named one
    std::uint64_t rehearsals = 0;
    SchedulerConfigurationPtr scheduler_configuration;    // null: never set
    std::array<std::uint64_t, table_count> last_index{};  // the last entry that changed the table
    std::array<Digest, table_count> digests{};

    Derived derived;

    // Marks every tree as never to be changed again; copies may be.
    void freeze();
};

}  // namespace drover::state
