#include "sim/script/faults/lasting_partition.hpp"

#include <algorithm>
#include <set>

#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

bool do_all_vote(const World& world) {
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr || leader->view().applied_index() < leader->last_index().value() ||
        leader->view().feature_level() == 0 || !world.part<Members>().settled() ||
        !world.part<DiskFaults>().are_repaired())
        return false;
    return std::ranges::all_of(world.servers, [&](const ServerProcess& one) {
        const state::ServerPtr row =
            one.runs() ? leader->view().server(one.raft_id().value()) : nullptr;
        return row && row->address() == one.address() && one.conf() == leader->conf() &&
               one.conf().votes(one.raft_id());
    });
}

}  // namespace

void cut_off_minority(World& world, const std::set<std::uint32_t>& minority) {
    if (minority.empty()) return;
    if (!do_all_vote(world))
        return world.after(std::chrono::milliseconds{100},
                           [minority](World& later) { cut_off_minority(later, minority); });
    std::set<Endpoint> others;
    for (Endpoint machine = 0; machine < world.servers.size(); ++machine) {
        if (!minority.contains(machine)) others.insert(machine);
    }
    for (const std::uint32_t server : minority) world.leave_out(server);
    world.marks.add("network.cut");
    world.trace.event(world.now(), "network.cut", *minority.begin() + 1, minority.size(),
                      others.size());
    static_cast<void>(world.network.add_cut(minority, others, false));
}

}  // namespace drover::sim
