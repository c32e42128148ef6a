#include "sim/tools/upgrade_plan/changed_behaviour.hpp"

#include <algorithm>
#include <set>

#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/objects/mesh.hpp"

namespace drover::sim {
namespace {

struct TaskInJob {
    const schema::Job& job;
    const schema::TaskGroup& group;
    const schema::Task& task;
};

struct TaskRule {
    bool (*applies)(const TaskInJob&);
    const char* change;
};

bool has_checked_sidecar(const TaskInJob& in) {
    const schema::Service* const service = schema::mesh_service_of(in.group, in.task);
    return service != nullptr && service->connect().has_sidecar_service() &&
           !service->connect().sidecar_service().disable_default_tcp_check();
}

bool has_surges(const TaskInJob& in) {
    return in.group.update().max_surge() > 0 || in.group.migrate().max_surge() > 0;
}

constexpr TaskRule task_rules[]{
    {has_checked_sidecar,
     "An allocation is healthy only if Consul can connect to its sidecar, which Consul tries every "
     "10 seconds. Set disable_default_tcp_check where Consul cannot reach the proxy."},
    {[](auto& in) { return in.task.lifecycle().hook() == "poststop"; },
     "A stopping allocation gives its poststop task up when the task has used its attempts or "
     "cannot start."},
    {[](auto& in) { return in.group.update().canary() > 0 || has_surges(in); },
     "A canary or a surge starts at once, even while an older allocation of its name is stopping."},
    {has_surges, "A surge that is unhealthy is tried again on another node."},
    {[](auto& in) {
         return in.job.type() == "system" || (in.job.type() == "service" && in.group.count() > 1);
     },
     "An instance that has stopped serving uses the disruption budget, so drains and deployments "
     "wait for it. After finalizing, rolling restarts wait too, and checks in Consul count."},
};

std::vector<std::string> jobs_where(const state::StateView& view,
                                    bool (*applies)(const TaskInJob&)) {
    std::vector<std::string> names;
    for (const auto& job : view.jobs()) {
        const auto has_such_task = [&](const schema::TaskGroup& group) {
            return group.count() > 0 && std::ranges::any_of(group.tasks(), [&](const auto& task) {
                       return applies({*job, group, task});
                   });
        };
        if (!job->stop() && job->status() != "dead" && job->parent_id().empty() &&
            std::ranges::any_of(job->task_groups(), has_such_task))
            names.push_back(job->namespace_() + "/" + job->id());
    }
    return names;
}

std::vector<std::string> jobs_past_their_deadline(const state::StateView& view) {
    std::vector<std::string> names;
    for (const auto& job : view.jobs()) {
        const auto deployment = view.latest_deployment(state::key_of(*job));
        if (!job->stop() && deployment && deployment->job_version() == job->version() &&
            deployment->status_description().starts_with("Failed due to progress deadline"))
            names.push_back(job->namespace_() + "/" + job->id());
    }
    return names;
}

std::vector<std::string> quotas_in_use(const state::StateView& view) {
    std::set<std::string> names;
    for (const auto& space : view.tables().of<state::Namespaces>().all()) {
        if (!space->quota().empty()) names.insert(space->quota());
    }
    return {names.begin(), names.end()};
}

}  // namespace

std::vector<ChangedBehaviour> changed_behaviour(const state::StateView& view) {
    std::vector<ChangedBehaviour> all;
    for (const TaskRule& rule : task_rules)
        all.push_back({"job", jobs_where(view, rule.applies), rule.change});
    all.push_back(
        {"job",
         jobs_where(view, [](const TaskInJob& in) { return schema::has_idle_connect(in.group); }),
         std::string{"It keeps running as it is. Its connect blocks take effect when it is "
                     "submitted again. "} +
             schema::connect_needs});
    all.push_back({"job", jobs_past_their_deadline(view),
                   "Its deployment has missed progress_deadline. Work that only waited for "
                   "capacity or for a quota now starts when there is room."});
    all.push_back({"quota", quotas_in_use(view),
                   "An allocation counts until it has ended, and a replacement that is due keeps "
                   "its room, so new work may wait longer."});
    std::erase_if(all, [](const auto& one) { return one.names.empty(); });
    return all;
}

std::vector<std::string> jobs_with_templates(const state::StateView& view) {
    return jobs_where(view, [](const TaskInJob& in) { return !in.task.templates().empty(); });
}

}  // namespace drover::sim
