// Checks that "finished work stays finished" after a move: a hook or another task that had ended
// well before an agent adopted its allocation does not run again, unless an operator asks for it.
#pragma once

#include <set>

#include "sim/world/observer.hpp"

namespace drover::sim {

class AdoptedTasks final : public Observer {
public:
    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;

private:
    std::set<Uuid> restarted_;  // an operator has restarted all tasks of these allocations
};

}  // namespace drover::sim
