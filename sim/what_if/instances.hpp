// Counts each job's instances over time. An instance is an allocation with a running task that does
// not crash. It serves once a main task is ready.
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
        bool has_new{};  // an instance has started
        // For each group, by how much the number of its serving instances changes at each time.
        std::map<std::string, std::map<Instant, int>> serving;

        [[nodiscard]] std::int64_t latest() const {
            return changes.empty() ? before : changes.rbegin()->second;
        }
        // Returns for how long until `end` a group that had served had no serving instance.
        [[nodiscard]] Duration outage_of(const std::string& group, Instant end) const;
        [[nodiscard]] bool has_ceased(const std::string& group) const;
    };

    // Starts all histories with the tasks that run now.
    void reset(const World& world, const state::StateView& view);
    // Call this before a machine is lost, because its tasks end without a notification.
    void forget_tasks_on(World& world, const NodeProcess& node);
    [[nodiscard]] const History& of(const state::JobKey& job) const;

    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;

private:
    struct Running {
        state::AllocationPtr row;
        int tasks{};
        std::string serving_task{};
        Instant serves_from{};
    };
    // Returns true if the task makes its allocation an instance.
    bool add(const state::AllocationPtr& row, const std::string& task, Instant ready_at);
    void change(const World& world, const state::JobKey& job, int by);

    std::map<Uuid, Running> running_;
    std::map<state::JobKey, History> histories_;
};

}  // namespace drover::sim
