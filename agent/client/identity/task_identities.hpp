// Implements the `identity` blocks of tasks. A server signs each identity before the task starts.
// The task receives it as a file or an environment variable, and it is renewed at half of its TTL.
// One thread renews the identities of all tasks.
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

// Makes a host call as this node, and blocks until the answer arrives or `stop` is requested.
using CallServer = std::function<Result<std::string>(
    const std::string& name, const std::string& payload, const std::stop_token& stop)>;

class TaskIdentities {
public:
    using Environment = std::map<std::string, std::string>;
    struct Task {
        client::TaskKey key;
        const schema::Task& task;
        bool is_root;  // see resolve_safe_path()
    };

    // The agent keeps its own copies below `client_dir`, because a task can modify its files.
    TaskIdentities(std::string alloc_dir, std::filesystem::path client_dir, CallServer call,
                   OnChange act);
    ~TaskIdentities() { stop(); }

    // Writes the identity files and returns the environment variables. If no server answers, it
    // uses the stored identity while that is valid, and otherwise retries until `given_up` is
    // requested.
    [[nodiscard]] tl::expected<Environment, SetupFailure> prepare(
        const Task& task, const std::function<void(std::string)>& on_progress,
        const std::stop_token& given_up);
    // Starts renewing the task's identities. Returns the environment variables of those that the
    // agent has stored.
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

    [[nodiscard]] static std::vector<Identity> identities_of(const Task& task);
    [[nodiscard]] std::filesystem::path copy_of(const Identity& identity) const;
    [[nodiscard]] Result<StoredJwt> fetch(const Identity& identity,
                                          const std::stop_token& stop) const;
    [[nodiscard]] Result<StoredJwt> obtain(const Identity& identity,
                                           const std::function<void(std::string)>& on_progress,
                                           const std::stop_token& given_up);
    [[nodiscard]] Result<void> hand_over(const Identity& identity, const StoredJwt& held) const;
    void run();
    // Returns the time at which the next renewal is due.
    [[nodiscard]] WallTime renew(const Identity& identity);

    const std::string alloc_dir_;
    const std::filesystem::path client_dir_;
    const CallServer call_;
    const OnChange act_;
    std::stop_source stopping_;
    std::mutex mutex_;  // guards the members below
    std::condition_variable_any woken_;
    std::vector<Identity> renewed_;
    std::jthread thread_;  // started by the first identity that has a TTL
};

}  // namespace drover::agent
