// Everything that the servers store about one job.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

struct JobRecords {
    Shared<schema::Job> job;  // null after a purge
    std::vector<Shared<schema::Job>> versions;
    Instances instances;                    // the oldest first, also those of a purged job
    Instances surges;                       // these hold no name, and are not among `instances`
    Shared<schema::Deployment> deployment;  // of the current version; may be null
    std::vector<Shared<schema::Evaluation>> waiting;           // the pending and the blocked ones
    std::vector<Shared<schema::ServiceRegistration>> catalog;  // the entries of its allocations
    std::vector<Shared<schema::Deployment>> deployments;       // of all versions, the oldest first
    bool has_waited_for_room{};  // an evaluation was blocked since the deployment began

    // The job exists, is not stopped, and is no parent of periodic or dispatched jobs.
    [[nodiscard]] bool should_run() const;
    // Returns the allocation's group in the current version, or null if it has no place there.
    [[nodiscard]] const schema::TaskGroup* group_for(const Instance& one) const;
    [[nodiscard]] Instances instances_of(const schema::TaskGroup& group) const;
    [[nodiscard]] const Instance* find(const std::string& id) const;
    [[nodiscard]] bool is_current(const Instance& one) const {
        return one.job->version() == job->version();
    }
    [[nodiscard]] bool is_deployed(const Instance& one) const {
        return deployment && one->deployment_id() == deployment->id();
    }
    [[nodiscard]] bool deployment_is(std::string_view status) const {
        return deployment && deployment->status() == status;
    }
    // No promotion can come for this canary: its deployment is over, or has promoted the others.
    [[nodiscard]] bool is_obsolete_canary(const Instance& one) const;
    // Returns null if the group is in no deployment.
    [[nodiscard]] const schema::DeploymentState* progress_of(const schema::TaskGroup& group) const;
    // The deployment has failed only for lack of room, so the rollout goes on when there is some.
    [[nodiscard]] bool awaits_room() const;
    // The deployment is paused or has failed, or it awaits a promotion or its region's turn.
    [[nodiscard]] bool is_halted(const schema::TaskGroup& group) const;
};

// Returns the fleet with the job's live allocations also on the hosts that were not read.
[[nodiscard]] Fleet with_job(Fleet fleet, const JobRecords& records);

// Returns 2 for "web.main[2]".
[[nodiscard]] inline std::int64_t index_in(const std::string& name) {
    return std::stoll(name.substr(name.rfind('[') + 1));
}

[[nodiscard]] inline bool names_lack_of_room(const schema::Deployment& deployment) {
    return deployment.status_description().contains("goes on when there is room");
}

[[nodiscard]] inline bool awaits_promotion(const schema::DeploymentState& group) {
    return group.desired_canaries() > 0 && !group.promoted();
}

}  // namespace drover::sim::model
