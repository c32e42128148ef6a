#include "sim/world/nodes/node_directories.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration directory_time = std::chrono::milliseconds{1};

}  // namespace

void NodeDirectories::build(World& world, const client::PrepareGround& effect) {
    NodeProcess& node = world.nodes[node_];
    node.cleanups.check_may_build(world, effect);
    existing_.insert(effect.allocation);
    node.data.take_over(world, effect);
    client::GroundPrepared done{effect.allocation};
    if (effect.network && effect.network->mode() == "bridge") {
        if (world.scenario.world.tasks.network_failure.happens(node.prng())) {
            world.marks.add("task.network.failed");
            node.tell_later(
                world, directory_time,
                client::GroundFailed{effect.allocation, "the simulated network failed"});
            return;
        }
        if (!node.networks.exists(effect.allocation)) world.marks.add("task.network.made");
        done.network = node.networks.make(effect.allocation);
    }
    node.tell_later(world, directory_time, std::move(done));
}

void NodeDirectories::note_run(const World& world, const Uuid& allocation) {
    has_run_.try_emplace(allocation, world.marks.count("cluster.restored"));
}

bool NodeDirectories::was_collected(const World& world, const Uuid& allocation) const {
    const auto found = collected_.find(allocation);
    return found != collected_.end() && found->second == world.marks.count("cluster.restored");
}

void NodeDirectories::remove(World& world, const Uuid& allocation) {
    NodeProcess& node = world.nodes[node_];
    node.data.forget(allocation);
    existing_.erase(allocation);
    node.templates.remove_files(allocation);
    node.identities.remove_files(allocation);
    if (const auto ran = has_run_.extract(allocation); ran && node.is_current())
        collected_[allocation] = ran.mapped();
    world.marks.add("allocation.collected");
}

std::string NodeDirectories::leftover(const World& world) const {
    const NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs() || !node.is_current()) return {};
    std::set<Uuid> known, live;
    for (const client::AllocationSummary& one : node.allocations()) {
        known.insert(one.id);
        const auto is_live = [](const auto& task) { return task.state->state() != "dead"; };
        if (std::ranges::any_of(one.tasks, is_live)) live.insert(one.id);
    }
    const std::string name = "node " + std::to_string(node_ + 1);
    for (const Uuid& id : existing_) {
        if (!known.contains(id)) return name + " keeps the directory of allocation " + id.text();
    }
    for (const Uuid& id : node.networks.allocations()) {
        if (!live.contains(id)) return name + " keeps the network of allocation " + id.text();
    }
    return {};
}

}  // namespace drover::sim
