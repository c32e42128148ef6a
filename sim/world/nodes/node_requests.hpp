// Sends an operator's requests to a node agent. The check "answers" finds a request that is
// answered twice.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>

#include "engine/client/boundary.hpp"
#include "sim/scenario/step.hpp"

namespace drover::sim {

class World;

class NodeRequests {
public:
    explicit NodeRequests(std::uint32_t node) : node_{node} {}

    // Sends a request about each allocation: restart_tasks, signal_tasks, pause_tasks (for
    // `lasting`), collect_allocations or renew_identity. Returns false if nothing is affected.
    bool operate(World& world, Verb verb, Duration lasting, bool all_tasks = false,
                 const std::string& task = {});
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

    std::uint32_t node_;
    std::set<client::AskId> open_;
    std::map<client::AskId, OnDecision> callers_;
    std::uint64_t last_id_{};
    std::set<Uuid> paused_;  // every allocation that was ever paused
    Instant paused_until_{};
};

}  // namespace drover::sim
