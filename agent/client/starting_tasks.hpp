// Tracks the tasks that are being started, which can take as long as a download. The starting
// thread polls the task's stop token and aborts when the engine cancels the start. A start also
// waits for the cleanup of the task's previous attempt, which could otherwise kill the new
// processes.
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
    // Returns true if the start was cancelled in the meantime.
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
    // Calls `then` as soon as no attempt of this task is being cleaned up, possibly immediately.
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
