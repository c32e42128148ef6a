#include "engine/client/handover/machine_shutdown.hpp"

#include <algorithm>

#include "engine/client/instants.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {

MachineShutdown::MachineShutdown(const records::Stored& stored, Duration kill_timeout_max) {
    for (const auto& [id, allocation] : stored.allocations) {
        const schema::TaskGroup group =
            allocation.job->group(allocation.record.allocation().task_group())
                .value_or(schema::TaskGroup{});
        const Phase phase = std::ranges::any_of(group.tasks(), &schema::Task::has_csi_plugin_config)
                                ? Phase::csi_plugins
                            : allocation.job->type() == stored_text(schema::JobType::system)
                                ? Phase::system_jobs
                                : Phase::jobs;
        for (const schema::Task& task : group.tasks()) {
            const auto found = allocation.tasks.find(task.name());
            if (found == allocation.tasks.end()) continue;
            const schema::ClientTaskRecord& record = found->second;
            if (record.stage() != schema::ClientTaskRecord::STARTED) continue;
            const TaskKey key{id, task.name(), record.attempt()};
            tasks_[key] = {{key,
                            {record.driver(), record.handle()},
                            task.kill_signal(),
                            kill_timeout_of(task, kill_timeout_max)},
                           phase,
                           kill_stage(kind_of(task), task.leader())};
        }
    }
}

std::vector<StopTask> MachineShutdown::advance(Instant now) {
    for (const auto& [key, task] : tasks_) {
        if (task.give_up_at && now >= *task.give_up_at) given_up_.push_back(key);
    }
    for (const TaskKey& key : given_up_) tasks_.erase(key);
    Phase phase = Phase::csi_plugins;
    std::map<Uuid, KillStage> stages;
    for (const auto& [key, task] : tasks_) {
        phase = std::min(phase, task.phase);
        KillStage& stage = stages.try_emplace(key.allocation, task.stage).first->second;
        stage = std::min(stage, task.stage);
    }
    std::vector<StopTask> stops;
    for (auto& [key, task] : tasks_) {
        if (task.give_up_at || task.phase != phase || task.stage != stages.at(key.allocation))
            continue;
        task.give_up_at = after(after(now, task.stop.kill_timeout), exit_timeout);
        stops.push_back(task.stop);
    }
    return stops;
}

std::vector<StopTask> MachineShutdown::tasks_left() const {
    std::vector<StopTask> all;
    all.reserve(tasks_.size());
    for (const auto& [key, task] : tasks_) all.push_back(task.stop);
    return all;
}

std::optional<Instant> MachineShutdown::deadline() const {
    std::optional<Instant> next;
    for (const auto& [key, task] : tasks_) next = earlier(next, task.give_up_at);
    return next;
}

}  // namespace drover::client
