// The `identity` blocks of tasks: signed by a server before a task starts, given to it as files and
// environment variables, and renewed at half of their lives. One thread serves all tasks.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "agent/client/identity/stored_jwt.hpp"
#include "agent/client/task_dir/hook.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

// Makes a host call as this node, and waits for the answer or the stop.
using CallServer = std::function<Result<std::string>(
    const std::string& name, const std::string& payload, const std::stop_token& stop)>;

class TaskIdentities {
public:
    using Environment = std::map<std::string, std::string>;
    struct Task {
        client::TaskKey key;
        const schema::Task& task;
        bool is_root;  // as for find_place()
    };

    // The agent keeps its own copies below `client_dir`, since a task can change its files.
    TaskIdentities(std::string alloc_dir, std::filesystem::path client_dir, CallServer call,
                   OnChange act);
    ~TaskIdentities() { stop(); }

    // Writes the files, and returns the variables. While no server answers it takes the last
    // identity that is still valid, or else waits until it is `given_up`.
    [[nodiscard]] tl::expected<Environment, SetupFailure> prepare(
        const Task& task, const std::function<void(std::string)>& on_progress,
        const std::stop_token& given_up);
    // Renewals begin. Returns the variables, as far as the agent has kept their identities.
    Environment runs(const Task& task);
    void forget(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation) const;
    void stop();

private:
    struct Identity {
        client::TaskKey key;
        schema::WorkloadIdentity block;
        bool is_root{};
        WallTime due{};
    };

    [[nodiscard]] static std::vector<Identity> wanted_by(const Task& task);
    [[nodiscard]] std::filesystem::path copy_of(const Identity& identity) const;
    [[nodiscard]] Result<HeldIdentity> fetch(const Identity& identity,
                                             const std::stop_token& stop) const;
    [[nodiscard]] Result<HeldIdentity> obtain(const Identity& identity,
                                              const std::function<void(std::string)>& on_progress,
                                              const std::stop_token& given_up);
    [[nodiscard]] Result<void> hand_over(const Identity& identity, const HeldIdentity& held) const;
    void run();
    // Returns when the next renewal is due.
    [[nodiscard]] WallTime renew(const Identity& identity);

    const std::string alloc_dir_;
    const std::filesystem::path client_dir_;
    const CallServer call_;
    const OnChange act_;
    std::stop_source stopping_;
    std::mutex mutex_;  // guards what follows
    std::condition_variable_any woken_;
    std::vector<Identity> renewed_;
    std::jthread thread_;  // begins with the first identity that has a TTL
};

}  // namespace drover::agent
