// Records when each leader has heard from each node, by the leader's monotonic clock.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <span>

#include "sim/world/observer.hpp"

namespace drover::sim {

class HeartbeatLog final : public Observer {
public:
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void servers_replaced(World& /*world*/) override { terms_.clear(); }

    // At that moment, the node had been silent for the shortest TTL and the grace period.
    [[nodiscard]] bool has_expired(const World& world, std::uint32_t leader, const Uuid& node,
                                   Instant at) const;
    // The node has been silent for longer than any TTL allows.
    [[nodiscard]] bool is_overdue(const World& world, const ServerProcess& leader,
                                  const Uuid& node) const;

private:
    struct Term {
        raft::Term number;
        std::uint64_t restore_index{};  // a restore starts the timers again, as an election does
        Instant began_at{};
        std::map<Uuid, std::deque<Instant>> heartbeats{};  // the latest ones of ready nodes
        std::map<Uuid, Instant> contacts{};                // the latest request of any kind
    };
    std::map<std::uint32_t, Term> terms_;  // by server
};

}  // namespace drover::sim
