// Counts each job's instances over time. An instance is an allocation that serves, as
// engine/state/rules/serving.hpp means it. The count comes from the machines, because the servers
// learn of a lost one only later.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "sim/world/observer.hpp"

namespace drover::sim {

class Instances final : public Observer {
public:
    struct History {
        std::int64_t before{};
        bool has_changed{};    // a task has started or ended, even one that never served
        bool has_new{};        // a task has started
        bool has_stopped{};    // a task has got its kill signal
        bool has_restarted{};  // a template has restarted a task
        std::set<std::pair<std::string, Uuid>> new_places{};    // groups, and nodes they began on
        std::set<std::pair<std::string, std::string>> hooks{};  // groups, and hooks that have run
        // For each group, by how much the number of its instances changes at each time.
        std::map<std::string, std::map<Instant, int>> serving;

        // Returns the number of instances after each change.
        [[nodiscard]] std::map<Instant, std::int64_t> counts() const;
        [[nodiscard]] std::int64_t latest() const;
        [[nodiscard]] std::int64_t latest_of(const std::string& group) const;
        // Returns for how long until `end` a group that had served had no instance.
        [[nodiscard]] Duration outage_of(const std::string& group, Instant end) const;
        [[nodiscard]] bool has_ceased(const std::string& group) const;
    };

    // Starts all histories with the tasks that run now. The `stuck` allocations never count.
    void reset(const World& world, const state::StateView& view, std::set<Uuid> stuck);
    // Call this before a machine is lost, because its tasks end without a notification.
    void forget_tasks_on(World& world, const NodeProcess& node);
    // Call this before the histories are read, because a task may outlast its order to stop.
    void note_stop_orders(World& world);
    [[nodiscard]] const History& of(const state::JobKey& job) const;
    [[nodiscard]] const std::map<state::JobKey, History>& all() const { return histories_; }

    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;

private:
    struct Running {
        state::AllocationPtr row;
        std::map<std::string, Instant> tasks{};  // with the time at which each is ready
        std::optional<Instant> serves_from{};
    };
    void add(const state::AllocationPtr& row, const std::string& task, Instant ready_at);
    void end_instance(Running& one, Instant time);
    // Returns when the allocation left the catalog, if it has an order to stop or to restart.
    [[nodiscard]] std::optional<Instant> stop_order_of(World& world, const Uuid& id) const;

    Instant began_{};
    std::set<Uuid> stuck_;
    std::map<Uuid, Running> running_;
    std::map<state::JobKey, History> histories_;
};

// Returns when the running task was told to restart or to stop, if it was.
[[nodiscard]] std::optional<WallTime> leaving_since(const schema::TaskState& task);

}  // namespace drover::sim
