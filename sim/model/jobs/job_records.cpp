#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

bool JobRecords::should_run() const {
    return job && !job->stop() && !job->has_periodic() &&
           (!job->has_parameterized_job() || job->dispatched());
}

const schema::TaskGroup* JobRecords::group_for(const Instance& one) const {
    if (!should_run() || one.job->create_index() != job->create_index()) return nullptr;
    const schema::TaskGroup* const group = find_group(*job, one->task_group());
    return group != nullptr && group->count() > 0 ? group : nullptr;
}

Instances JobRecords::instances_of(const schema::TaskGroup& group) const {
    Instances own;
    for (const Instance& one : instances) {
        if (one->task_group() == group.name() && one.job->create_index() == job->create_index())
            own.push_back(one);
    }
    return own;
}

const Instance* JobRecords::find(const std::string& id) const {
    if (id.empty()) return nullptr;
    for (const Instances* const list : {&instances, &surges}) {
        for (const Instance& one : *list) {
            if (one->id() == id) return &one;
        }
    }
    return nullptr;
}

const schema::DeploymentState* JobRecords::progress_of(const schema::TaskGroup& group) const {
    if (!deployment) return nullptr;
    for (const schema::DeploymentState& one : deployment->task_groups()) {
        if (one.group() == group.name()) return &one;
    }
    return nullptr;
}

bool JobRecords::is_obsolete_canary(const Instance& one) const {
    if (!one.is_canary()) return false;
    if (!is_deployed(one) || deployment_is("failed")) return true;
    const schema::DeploymentState* const progress = progress_of(one.group());
    return progress != nullptr && progress->promoted();
}

bool JobRecords::awaits_room() const {
    return deployment_is("failed") && names_lack_of_room(*deployment);
}

bool JobRecords::is_halted(const schema::TaskGroup& group) const {
    const schema::DeploymentState* const progress = progress_of(group);
    return deployment_is("paused") || (deployment_is("failed") && !awaits_room()) ||
           deployment_is("pending") || (progress != nullptr && awaits_promotion(*progress));
}

Fleet with_job(Fleet fleet, const JobRecords& records) {
    for (const Instances* const list : {&records.instances, &records.surges}) {
        for (const Instance& one : *list) {
            const Host* const host = fleet.host_of(one);
            if (host != nullptr && !host->is_read && one.is_live())
                fleet.hosts.edit(one->node_id())->live.push_back(one);
        }
    }
    return fleet;
}

}  // namespace drover::sim::model
