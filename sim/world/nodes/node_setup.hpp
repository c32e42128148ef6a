// Carries out the steps before a task's start. The check "setup" finds a task that starts without
// something that it needs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/templates/boundary.hpp"

namespace drover::sim {

class World;

class NodeSetup {
public:
    explicit NodeSetup(std::uint32_t node) : node_{node} {}

    void run_step(World& world, const client::RunSetupStep& effect);
    // Ends the step `templates` or `tokens`.
    void end_waiting_step(World& world, const client::TaskKey& key, client::SetupStep step,
                          const std::optional<templates::SetupFailure>& failure);
    void interrupt(World& world, const client::TaskKey& key);
    void cancel(World& world, const client::TaskKey& key);
    // Checks that the task has passed every step that it needs.
    void finish(World& world, const client::StartTask& effect);
    void forget(const client::TaskKey& key) { setups_.erase(key); }
    // Watches the task's templates and tokens for as long as the engine knows that it runs.
    void note_task_input(World& world, const client::Input& input);
    // The agent's process has ended.
    void stop() { *this = NodeSetup{node_}; }

    [[nodiscard]] bool is_setting_up(const Uuid& allocation) const;
    [[nodiscard]] bool may_need_templates() const { return !rendered_.empty() || !setups_.empty(); }

private:
    struct Setup {
        std::set<client::SetupStep> done;
        std::optional<client::SetupStep> running;
        std::vector<std::string> identities;  // that the task was given
    };

    void end_step(World& world, const client::TaskKey& key, client::SetupStep step);

    std::uint32_t node_;
    std::map<client::TaskKey, Setup> setups_;
    std::set<client::TaskKey> rendered_;  // their templates are watched
};

}  // namespace drover::sim
