// Counts each job's instances over time. An instance is an allocation with a running task.
#pragma once

#include <map>
#include <vector>

#include "sim/cluster/observer.hpp"

namespace drover::sim {

class Instances final : public Observer {
public:
    struct History {
        std::int64_t before{};
        std::map<Instant, std::int64_t> changes;

        [[nodiscard]] std::int64_t latest() const {
            return changes.empty() ? before : changes.rbegin()->second;
        }
    };

    // Starts all histories with the tasks that run now.
    void reset(const World& world, const state::StateView& view);
    // Call this before a machine is lost, because its tasks end without a notification.
    void forget_tasks_on(World& world, const NodeProcess& node);
    [[nodiscard]] History of(const state::JobKey& job) const;

    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;

private:
    struct Running {
        state::JobKey job;
        int tasks{};
    };
    void change(const World& world, const state::JobKey& job, int by);

    std::map<Uuid, Running> running_;
    std::map<state::JobKey, History> histories_;
};

}  // namespace drover::sim
