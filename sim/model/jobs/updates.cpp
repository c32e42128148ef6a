#include "sim/model/jobs/updates.hpp"

#include <algorithm>
#include <map>

#include "engine/schema/value.pb.h"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {
namespace {

// Clears what a running task can take over.
std::string essence_of(schema::Task task) {
    const bool renders = task.restart_policy().render_templates(),
               is_silent = task.log_config().disabled();
    for (const auto clear : {&schema::Task::clear_constraints, &schema::Task::clear_affinities,
                             &schema::Task::clear_services, &schema::Task::clear_kill_timeout,
                             &schema::Task::clear_kill_signal, &schema::Task::clear_shutdown_delay,
                             &schema::Task::clear_lifecycle, &schema::Task::clear_leader,
                             &schema::Task::clear_restart_policy, &schema::Task::clear_log_config,
                             &schema::Task::clear_scaling_policies, &schema::Task::clear_actions,
                             &schema::Task::clear_schedule, &schema::Task::clear_meta})
        (task.*clear)();
    task.mutable_restart_policy()->set_render_templates(renders);
    task.mutable_log_config()->set_disabled(is_silent);
    return task.SerializeAsString();
}

std::map<std::string, std::string> essence_of(const schema::Job& job, std::string_view name) {
    const schema::TaskGroup& group = *find_group(job, name);
    schema::TaskGroup shared;
    *shared.mutable_networks() = group.networks();
    *shared.mutable_volumes() = group.volumes();
    *shared.mutable_ephemeral_disk() = group.ephemeral_disk();
    std::map<std::string, std::string> parts{{"name", job.name()},
                                             {"group", shared.SerializeAsString()}};
    for (const schema::Task& task : group.tasks()) {
        parts["task " + task.name()] = essence_of(task);
        for (const auto* meta : {&job.meta(), &group.meta(), &task.meta()}) {
            for (const schema::StringPair& pair : *meta)
                parts["meta " + task.name() + "/" + pair.key()] = pair.value();
        }
    }
    return parts;
}

}  // namespace

std::string specification_of(schema::Job job) {
    using schema::Job;
    for (const auto clear : {&Job::clear_status, &Job::clear_status_description, &Job::clear_stable,
                             &Job::clear_version, &Job::clear_version_tag, &Job::clear_submit_time,
                             &Job::clear_nomad_token_id, &Job::clear_create_index,
                             &Job::clear_modify_index, &Job::clear_job_modify_index})
        (job.*clear)();
    for (schema::TaskGroup& group : *job.mutable_task_groups()) group.clear_scaling();
    return job.SerializeAsString();
}

bool has_same_tasks(const schema::Job& one, const schema::Job& other, std::string_view group) {
    return one.job_modify_index() == other.job_modify_index() ||
           essence_of(one, group) == essence_of(other, group);
}

Fit::Answer may_stay(const Fleet& fleet, const Instance& instance, const schema::Job& job) {
    if (fleet.host_of(instance) == nullptr ||
        !has_same_tasks(*instance.job, job, instance->task_group()))
        return Fit::no;
    const Fleet rest = fleet.without(instance);
    const Host& host = *rest.host_of(instance);
    const PlacementRequest request{job, *find_group(job, instance->task_group()), instance->name()};
    // Of several allocations that are too close together, any may be the one that stays.
    const Fit::Answer apart = std::max(is_distinct(rest, host, request).answer, Fit::unknown);
    return std::min(suits(*host.node, job, request.group).answer, apart);
}

}  // namespace drover::sim::model
