// The check "waits": every pending item in the state must be tracked by the leader, so that a timer
// or a state change will end the wait. The items are evaluations, deployments, drains, node
// heartbeats and periodic launches. Evaluations and deployments must also record why they wait, and
// a node agent must report why it has not yet started an allocation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/raft/types.hpp"

namespace drover::control {
class Leader;
}
namespace drover::state {
class StateView;
}

namespace drover::sim {

class ServerProcess;
class World;

// Both functions scan only the tables changed after index `after`. unexplained() lists the pending
// items that record no reason; neglected() lists the items that the leader does not track.
[[nodiscard]] std::vector<std::string> unexplained(const state::StateView& view,
                                                   std::uint64_t after);
[[nodiscard]] std::vector<std::string> neglected(const state::StateView& view,
                                                 const control::Leader& leader,
                                                 std::uint64_t after);

class LivenessChecker {
public:
    // Runs periodically, and skips tables that have not changed since the last call.
    void check(World& world);

private:
    // An item that the leader does not track. The entry that resolves the item may already be in
    // the log, so the run fails only after a grace period, once the log has been applied up to
    // `until`.
    struct Neglected {
        Instant since;
        raft::Index until;
    };
    void check_leader(World& world, const ServerProcess& server, const control::Leader& leader);
    void check_next_agent(World& world);

    std::uint64_t checked_index_{};
    raft::Term term_;                             // the term of the leader that was checked last
    std::map<std::string, Neglected> neglected_;  // keyed by the item's description
    std::size_t next_agent_{};
    std::map<Uuid, Instant> silent_;  // pending allocations without a reason, and since when
};

}  // namespace drover::sim
