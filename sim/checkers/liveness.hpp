// Nothing waits without a reason and an end. What the state holds open - an evaluation, a rollout,
// a drain, the next word of a node, the next launch of a job - says why, and the server that leads
// looks after it: a moment or a change will end the wait. So does an agent that has not started an
// allocation yet.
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

// In the tables that have changed after this index: what waits and nothing says why, and what the
// leader does not look after.
[[nodiscard]] std::vector<std::string> unexplained(const state::StateView& view,
                                                   std::uint64_t after);
[[nodiscard]] std::vector<std::string> neglected(const state::StateView& view,
                                                 const control::Leader& leader,
                                                 std::uint64_t after);

class Waits {
public:
    // Now and then; what has not changed is not looked at again.
    void look(World& world);

private:
    // Its end may lie in the log already: it counts once all of that is applied, and some time has
    // passed.
    struct Neglected {
        Instant since;
        raft::Index until;
    };
    void look_at_leader(World& world, const ServerProcess& server, const control::Leader& leader);
    void look_at_agent(World& world);

    std::uint64_t judged_index_{};
    raft::Term term_;                             // of the leader that was looked at last
    std::map<std::string, Neglected> neglected_;  // by what the report calls it
    std::size_t next_agent_{};
    std::map<Uuid, Instant> silent_;  // allocations whose agent does not say what they wait for
};

}  // namespace drover::sim
