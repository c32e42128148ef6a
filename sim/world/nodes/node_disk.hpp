// The disk of a simulated node: the agent's durable records, the writes that are not synced yet,
// and the faults that hit them.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeDisk {
public:
    explicit NodeDisk(std::uint32_t node) : node_{node} {}

    using Records = std::map<std::string, client::StoredBytes>;
    [[nodiscard]] const Records& records() const { return records_; }
    // Adds a record that existed before the simulation.
    void preload(const std::string& key, client::StoredBytes value) {
        records_[key] = std::move(value);
    }
    void write(World& world, client::WriteState& effect);
    // The agent's process has ended.
    void stop() { unsynced_.clear(); }
    [[nodiscard]] bool has_open_write() const { return !unsynced_.empty(); }
    [[nodiscard]] std::uint64_t synced_writes() const { return synced_writes_; }

    // Kills the agent if a crash is planned here. The plan says how many unsynced writes survive.
    void pass_crash_point(World& world);
    void kill_agent_in_next_write(Duration restart_after) { killed_in_write_ = restart_after; }
    // Kills the agent, and makes one record of an allocation with a running task undecodable.
    // Returns false if there is no such record.
    bool rot(World& world, Duration downtime);
    [[nodiscard]] bool has_damaged(const Uuid& allocation) const {
        return damaged_.contains(allocation);
    }
    // Every write fails for this long.
    void fill(World& world, Duration lasting);
    [[nodiscard]] bool is_full(Instant now) const { return now < full_until_; }
    // The disk's use exceeds the agent's threshold for garbage collection for this long.
    void press(World& world, Duration lasting);

private:
    void sync_oldest_write();
    void die_within(World& world, Duration span);
    void report_space(World& world);
    void report_use(World& world);

    std::uint32_t node_;
    Records records_;
    std::set<Uuid> damaged_;
    std::uint64_t synced_writes_{};
    std::deque<client::WriteState> unsynced_;
    std::optional<Duration> killed_in_write_;  // the agent's downtime
    Instant full_until_{};
    Instant pressed_until_{};
};

}  // namespace drover::sim
