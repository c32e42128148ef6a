// Holds what the setup steps of each starting task have produced, and the token that cancels the
// step in progress.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <stop_token>

#include "engine/client/boundary.hpp"

namespace drover::agent {

struct PreparedTask;

struct StartingTask {
    std::stop_source cancellation;
    std::shared_ptr<PreparedTask> prepared;  // only the step in progress uses it
};

class StartingTasks {
public:
    // Adds the task if it is unknown.
    [[nodiscard]] std::shared_ptr<StartingTask> at(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        std::shared_ptr<StartingTask>& task = all_[key];
        if (!task) task = std::make_shared<StartingTask>();
        return task;
    }
    // Returns true if the start was cancelled in the meantime.
    bool end(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        const auto found = all_.extract(key);
        return !found.empty() && found.mapped()->cancellation.stop_requested();
    }
    void give_up(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        if (const auto found = all_.find(key); found != all_.end())
            found->second->cancellation.request_stop();
    }
    void give_up_all() {
        const std::lock_guard lock{mutex_};
        for (const auto& [key, task] : all_) task->cancellation.request_stop();
    }

private:
    std::mutex mutex_;
    std::map<client::TaskKey, std::shared_ptr<StartingTask>> all_;
};

}  // namespace drover::agent
