// The tasks that the node agent is starting, which may take as long as a download does. The thread
// that starts a task looks at the task's token, and stops when the engine has given up the start.
// A start also waits for the cleanup of the task's earlier attempt, which could kill its processes.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::agent {

class StartingTasks {
public:
    [[nodiscard]] std::stop_token begin(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        return (all_[key] = std::stop_source{}).get_token();
    }
    // Whether it was given up meanwhile.
    bool end(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        const auto found = all_.extract(key);
        return !found.empty() && found.mapped().stop_requested();
    }
    void give_up(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        if (const auto found = all_.find(key); found != all_.end()) found->second.request_stop();
    }
    void give_up_all() {
        const std::lock_guard lock{mutex_};
        for (auto& [key, source] : all_) source.request_stop();
    }

    void begin_cleanup(const client::TaskKey& key) {
        const std::lock_guard lock{mutex_};
        ++cleanups_[{key.allocation, key.task}].count;
    }
    void end_cleanup(const client::TaskKey& key) {
        std::unique_lock lock{mutex_};
        const auto found = cleanups_.find({key.allocation, key.task});
        if (--found->second.count > 0) return;
        const auto ended = cleanups_.extract(found);
        lock.unlock();
        for (const auto& then : ended.mapped().waiting) then();
    }
    // Calls `then` once no attempt of this task is being cleaned up, which may be at once.
    void after_cleanup(const client::TaskKey& key, std::function<void()> then) {
        std::unique_lock lock{mutex_};
        const auto found = cleanups_.find({key.allocation, key.task});
        if (found != cleanups_.end()) return found->second.waiting.push_back(std::move(then));
        lock.unlock();
        then();
    }

private:
    struct Cleanup {
        int count = 0;
        std::vector<std::function<void()>> waiting;
    };

    std::mutex mutex_;
    std::map<client::TaskKey, std::stop_source> all_;
    std::map<std::pair<Uuid, std::string>, Cleanup> cleanups_;
};

}  // namespace drover::agent
