#include "sim/world/nodes/node_data.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration progress_interval = std::chrono::seconds{1};
constexpr std::uint64_t bytes_per_interval = std::uint64_t{100} << 20;

}  // namespace

void NodeData::fetch(World& world, const client::FetchData& effect) {
    const auto from = std::ranges::find(world.nodes, effect.node, &NodeProcess::id);
    Fetch fetch{effect,
                from->number(),
                from->agent_incarnation(),
                ++next_fetch_,
                world.now() + world.scenario.world.tasks.fetch.draw(world.nodes[node_].prng()),
                0};
    fetching_[effect.allocation] = fetch.number;
    poll_later(world, fetch);
}

void NodeData::poll_later(World& world, Fetch fetch) {
    const Duration pause = std::min(progress_interval, fetch.end - world.now());
    world.after(pause, [number = node_, agent = world.nodes[node_].agent_incarnation(),
                        fetch](World& later) mutable {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation() != agent) return;
        const auto known = node.data.fetching_.find(fetch.effect.allocation);
        if (known == node.data.fetching_.end() || known->second != fetch.number) return;
        node.data.poll(later, fetch);
    });
}

void NodeData::poll(World& world, Fetch fetch) {
    NodeProcess& node = world.nodes[node_];
    const Uuid& allocation = fetch.effect.allocation;
    const NodeProcess& from = world.nodes[fetch.from];
    if (!from.agent_runs() || from.agent_incarnation() != fetch.agent) {
        fetching_.erase(allocation);
        world.marks.add("data.broken_off");
        return node.tell(world,
                         client::DataFetchFailed{allocation, "the connection is lost", false});
    }
    if (world.now() < fetch.end) {
        fetch.bytes += bytes_per_interval;
        node.tell(world, client::DataProgress{allocation, fetch.bytes});
        return poll_later(world, fetch);
    }
    fetching_.erase(allocation);
    const auto found = from.data.kept_.find(fetch.effect.previous);
    if (found == from.data.kept_.end())
        return node.tell(world,
                         client::DataFetchFailed{allocation, "its node has removed them", true});
    arrived_[allocation] = found->second;
    world.marks.add("data.fetched");
    node.tell(world, client::DataFetched{allocation, fetch.bytes});
}

void NodeData::take_over(World& world, const client::PrepareGround& effect) {
    if (effect.heir_of) world.judge("data");
    if (fetching_.contains(effect.allocation)) {
        world.fail("data", "allocation " + effect.allocation.text() +
                               " starts while its data is still being migrated");
    }
    if (!effect.heir_of || kept_.contains(effect.allocation)) return;
    auto before = kept_.extract(*effect.heir_of);
    if (before.empty()) before = arrived_.extract(effect.allocation);
    if (!before.empty()) kept_[effect.allocation] = before.mapped();
}

void NodeData::keep(World& world, const schema::Allocation& allocation, const Uuid& id) {
    if (!allocation.previous_allocation().empty() && !kept_.contains(id))
        world.marks.add("data.left_behind");
    ++kept_[id];
}

void NodeData::forget(const Uuid& allocation) {
    kept_.erase(allocation);
    arrived_.erase(allocation);
    fetching_.erase(allocation);
}

}  // namespace drover::sim
