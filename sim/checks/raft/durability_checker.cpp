#include "sim/checks/raft/durability_checker.hpp"

#include <algorithm>
#include <string>

#include "engine/schema/request.pb.h"
#include "sim/script/workloads/members.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void DurabilityChecker::write_acknowledged(World& world, const schema::Response& response,
                                           raft::Index committed) {
    const std::uint64_t index =
        std::max(response.index(),
                 response.has_job_written() ? response.job_written().job_modify_index() : 0);
    acknowledged_ = std::max(acknowledged_, index);
    world.judge("durable");
    if (index > committed.value()) {
        world.fail("durable", "a write was acknowledged at index " + std::to_string(index) +
                                  ", but no server knew more than " +
                                  std::to_string(committed.value()) + " to be committed");
    }
}

void DurabilityChecker::finish(World& world) const {
    for (const auto& server : world.servers) {
        if (!server.runs() || world.frozen(server.number())) continue;
        if (world.part<Members>().out(server.number())) continue;
        const std::uint64_t applied = server.view().applied_index();
        world.judge("durable");
        if (applied < acknowledged_) {
            world.fail("durable", "server " + std::to_string(server.number() + 1) + " applied " +
                                      std::to_string(applied) + " entries in the end; index " +
                                      std::to_string(acknowledged_) + " was acknowledged");
        }
    }
}

}  // namespace drover::sim
