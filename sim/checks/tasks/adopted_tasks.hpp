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
    // A restore may bring back an allocation that its node has forgotten.
    void allocation_files_deleted(World& /*world*/, const Uuid& allocation) override {
        restarted_.insert(allocation);
    }

private:
    std::set<Uuid> restarted_;  // all tasks of these allocations may run again
};

}  // namespace drover::sim
