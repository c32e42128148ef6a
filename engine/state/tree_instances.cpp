// Compiles put() and erase() of every table and index. C++ cannot instantiate explicitly for a list
// of types, so exported constants hold the functions' addresses.
#include "engine/state/cow_tree_writes.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

template <class Tree>
struct TreeWrites {
    decltype(&Tree::put) put = &Tree::put;
    decltype(&Tree::erase) erase = &Tree::erase;
};
template <class Kind>
using TableWrites = TreeWrites<TableOf<Kind>>;
template <class... Trees>
struct IndexWrites : TreeWrites<Trees>... {};

extern const PerKind<TableWrites> table_writes{};
extern const IndexWrites<AllocationsByOwner, AllocationsByJob, JobsInUse, EvaluationsByJob,
                         DeploymentsByJob, ActiveDeployments, UsageByNode, FactsByNode,
                         ScalingPolicies, AccessorsBySecret, ServicesByAllocation, VolumesByNode,
                         VolumesByName, VolumeNamesByNode, VolumeTotalsByNode, ClaimsByJob,
                         AttachmentsByNode, WorkByNode, ConsumptionSums>
    index_writes{};

}  // namespace drover::state
