// Sends an operator's requests to a node agent. The check "answers" finds a request that is
// answered twice.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeRequests {
public:
    explicit NodeRequests(std::uint32_t node) : node_{node} {}

    // These send a request about each allocation, and return false if nothing is affected. An
    // empty `task` stands for all tasks.
    bool restart_tasks(World& world, const std::string& task, bool includes_ended);
    bool signal_tasks(World& world, const std::string& task);
    bool pause_tasks(World& world, const std::string& task, Duration lasting);
    bool collect_allocations(World& world);
    bool renew_identity(World& world);
    // Sends `alloc pause -state=run`. The agent must run. If it ends first, `then` is not called.
    using OnDecision = std::function<void(World&, bool is_refused)>;
    void run_task(World& world, const Uuid& allocation, const std::string& task, OnDecision then);
    void abandon_cluster(World& world);
    void resume_tasks(World& world);
    void answer(World& world, client::AskId ask, bool is_refused);
    // The agent's process has ended. The open requests get no answer.
    void stop() {
        open_.clear();
        callers_.clear();
    }
    [[nodiscard]] bool are_answered() const { return open_.empty(); }

private:
    [[nodiscard]] client::AskId open();
    bool send_for_each(World& world, const std::function<client::Input(const Uuid&)>& request);

    std::uint32_t node_;
    std::set<client::AskId> open_;
    std::map<client::AskId, OnDecision> callers_;
    std::uint64_t last_id_{};
    std::set<Uuid> paused_;  // every allocation that was ever paused
    Instant paused_until_{};
};

}  // namespace drover::sim
