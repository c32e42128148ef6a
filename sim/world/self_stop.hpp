// What docs/guarantees.md assumes of a node whose group has stop_on_client_after. The checks
// "alone" and "volumes" share it. It uses no code of the engine.
#pragma once

#include <optional>

#include "engine/base/time.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::sim {

class NodeProcess;
class World;

struct SelfStop {
    Duration limit{};  // the group's stop_on_client_after
    Duration takes{};  // the sum of its shutdown delays and kill timeouts

    // Returns nothing for a group that keeps running without servers.
    [[nodiscard]] static std::optional<SelfStop> of(const schema::TaskGroup& group);

    // Only a running agent can stop a task. This holds while the agent or its container runtime is
    // away, and afterwards for as long as the stop takes.
    [[nodiscard]] bool is_prevented(const World& world, const NodeProcess& node) const;
};

}  // namespace drover::sim
