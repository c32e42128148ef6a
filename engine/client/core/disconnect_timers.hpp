// Stops the allocations with stop_on_client_after when the node has been without servers for that
// long. The servers start a replacement once that time has passed, so nothing may extend it: a
// restart of the agent and a suspension of the machine both count as time without servers.
#pragma once

#include <optional>
#include <set>

#include "engine/client/core/runner_table.hpp"
#include "engine/client/node/node_registration.hpp"

namespace drover::client {

class DisconnectTimers {
public:
    explicit DisconnectTimers(const schema::ClientAgentRecord& stored)
        : stored_contact_{stored.last_contact_ns()} {}
    void store(schema::ClientAgentRecord& record) const {
        record.set_last_contact_ns(stored_contact_.value());
    }
    // The last contact with the servers, or 0 while no live allocation has stop_on_client_after.
    [[nodiscard]] WallTime stored_contact() const { return stored_contact_; }
    // Call this at the end of a step. It returns true if the agent's record must be stored.
    [[nodiscard]] bool update_contact(const RunnerTable& runners,
                                      const NodeRegistration& registration);

    // Call this for each runner in the first step, after the registration has resumed.
    void resume(AllocationRunner& runner, const NodeRegistration& registration, Turn& turn) const;
    // Call this after the runner has been settled.
    void observe(const AllocationRunner& runner);

    // Returns true if the machine was suspended. Responses in flight may then be very old.
    [[nodiscard]] bool detect_suspension(RunnerTable& runners, NodeRegistration& registration,
                                         const Turn& turn);
    void stop_expired(RunnerTable& runners, const NodeRegistration& registration, Turn& turn) const;
    [[nodiscard]] std::optional<Instant> deadline(const RunnerTable& runners,
                                                  const NodeRegistration& registration) const;

    [[nodiscard]] BrokenInvariant broken_invariant(const RunnerTable& runners) const;

private:
    [[nodiscard]] std::optional<Instant> expiry(const AllocationRunner& runner,
                                                const NodeRegistration& registration) const;

    std::set<Uuid> bounded_;  // the runners that have such a limit
    WallTime stored_contact_;
    Instant next_suspension_check_;
    Instant heartbeat_awaited_until_ = Instant::min();  // after a suspension
};

}  // namespace drover::client
