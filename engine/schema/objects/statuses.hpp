// Typed access to the statuses and job types of messages, and the one definition of each group of
// values, such as "has ended". A comparison with a value of the wrong kind does not compile:
//
//     status_of(node) == schema::NodeStatus::down
#pragma once

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/rebalance.pb.h"
#include "engine/schema/status_values.hpp"

namespace drover::schema {

// ---- allocations

[[nodiscard]] inline auto desired_status_of(const Allocation& allocation) {
    return StoredEnum<DesiredStatus>{allocation.desired_status()};
}
[[nodiscard]] inline auto client_status_of(const Allocation& allocation) {
    return StoredEnum<ClientStatus>{allocation.client_status()};
}
// An entry of the allocation's history.
[[nodiscard]] inline auto client_status_of(const AllocState& change) {
    return StoredEnum<ClientStatus>{change.value()};
}
[[nodiscard]] inline auto status_of(const TaskState& task) {
    return StoredEnum<TaskStatus>{task.state()};
}

// ---- nodes

[[nodiscard]] inline auto status_of(const Node& node) {
    return StoredEnum<NodeStatus>{node.status()};
}
[[nodiscard]] inline auto eligibility_of(const Node& node) {
    return StoredEnum<Eligibility>{node.scheduling_eligibility()};
}
// Its heartbeats arrive. A node with an unknown status is neither present nor away.
[[nodiscard]] inline bool is_present(const Node& node) {
    return status_of(node).is_any_of(NodeStatus::ready, NodeStatus::initializing);
}
[[nodiscard]] inline bool is_away(const Node& node) {
    return status_of(node).is_any_of(NodeStatus::down, NodeStatus::disconnected);
}

// ---- evaluations

[[nodiscard]] inline auto status_of(const Evaluation& evaluation) {
    return StoredEnum<EvaluationStatus>{evaluation.status()};
}
// A scheduler will run it. One with an unknown status is neither waiting nor ended.
[[nodiscard]] inline bool is_waiting(const Evaluation& evaluation) {
    return status_of(evaluation).is_any_of(EvaluationStatus::pending, EvaluationStatus::blocked);
}
[[nodiscard]] inline bool has_ended(const Evaluation& evaluation) {
    using enum EvaluationStatus;
    return status_of(evaluation).is_any_of(complete, failed, canceled);
}

// ---- deployments

[[nodiscard]] inline auto status_of(const Deployment& deployment) {
    return StoredEnum<DeploymentStatus>{deployment.status()};
}
// One with an unknown status is neither active nor ended, so it is not driven and not collected.
[[nodiscard]] inline bool is_active(const Deployment& deployment) {
    using enum DeploymentStatus;
    return status_of(deployment)
        .is_any_of(running, paused, blocked, unblocking, initializing, pending);
}
[[nodiscard]] inline bool has_ended(const Deployment& deployment) {
    using enum DeploymentStatus;
    return status_of(deployment).is_any_of(failed, successful, cancelled);
}

// ---- jobs

[[nodiscard]] inline auto status_of(const Job& job) { return StoredEnum<JobState>{job.status()}; }
[[nodiscard]] inline auto type_of(const Job& job) { return StoredEnum<JobType>{job.type()}; }
// These two are for validated jobs, whose type's name spells both properties: "sysbatch" has both.
[[nodiscard]] inline bool runs_on_every_node(const Job& job) {
    return job.type().starts_with("sys");
}
[[nodiscard]] inline bool runs_to_completion(const Job& job) {
    return job.type().ends_with("batch");
}

// ---- host volumes, and the moves of a rebalance

[[nodiscard]] inline auto status_of(const HostVolume& volume) {
    return StoredEnum<HostVolumeStatus>{volume.state()};
}
[[nodiscard]] inline auto status_of(const Move& move) {
    return StoredEnum<MoveStatus>{move.status()};
}

}  // namespace drover::schema
