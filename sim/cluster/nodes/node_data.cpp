// Simulates the data that tasks keep on their node's disk: a count of how often the task and its
// predecessors have started. Migrating data from another node takes time, and fails if that node's
// agent dies during the transfer.
#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration progress_interval = std::chrono::seconds{1};
constexpr std::uint64_t bytes_per_interval = std::uint64_t{100} << 20;

}  // namespace

void NodeProcess::fetch_data(World& world, const client::FetchData& effect) {
    const auto from = std::ranges::find(world.nodes, effect.node, &NodeProcess::id);
    Fetch fetch{effect,
                from->number_,
                from->agent_incarnation_,
                ++next_fetch_,
                world.now() + world.scenario.world.tasks.fetch.draw(prng_),
                0};
    data_.fetching[effect.allocation] = fetch.number;
    fetch_on(world, fetch);
}

void NodeProcess::fetch_on(World& world, Fetch fetch) {
    const Duration pause = std::min(progress_interval, fetch.end - world.now());
    world.after(pause, [number = number_, agent = agent_incarnation_, fetch](World& later) mutable {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ != agent) return;
        const auto known = node.data_.fetching.find(fetch.effect.allocation);
        if (known == node.data_.fetching.end() || known->second != fetch.number) return;
        node.look_at(later, fetch);
    });
}

void NodeProcess::look_at(World& world, Fetch fetch) {
    const Uuid& allocation = fetch.effect.allocation;
    const NodeProcess& from = world.nodes[fetch.from];
    if (!from.agent_runs() || from.agent_incarnation_ != fetch.agent) {
        data_.fetching.erase(allocation);
        world.marks.add("data.broken_off");
        return tell(world, client::DataFetchFailed{allocation, "the connection is lost", false});
    }
    if (world.now() < fetch.end) {
        fetch.bytes += bytes_per_interval;
        tell(world, client::DataProgress{allocation, fetch.bytes});
        return fetch_on(world, fetch);
    }
    data_.fetching.erase(allocation);
    const auto found = from.data_.kept.find(fetch.effect.previous);
    if (found == from.data_.kept.end())
        return tell(world, client::DataFetchFailed{allocation, "its node has removed them", true});
    data_.arrived[allocation] = found->second;
    world.marks.add("data.fetched");
    tell(world, client::DataFetched{allocation, fetch.bytes});
}

void NodeProcess::take_over_data(World& world, const client::PrepareGround& effect) {
    if (data_.fetching.contains(effect.allocation)) {
        world.fail("data", "allocation " + effect.allocation.text() +
                               " starts while its data is still being migrated");
    }
    if (!effect.heir_of || data_.kept.contains(effect.allocation)) return;
    auto before = data_.kept.extract(*effect.heir_of);
    if (before.empty()) before = data_.arrived.extract(effect.allocation);
    if (!before.empty()) data_.kept[effect.allocation] = before.mapped();
}

void NodeProcess::keep_data(World& world, const schema::Allocation& allocation, const Uuid& id) {
    if (!allocation.previous_allocation().empty() && !data_.kept.contains(id))
        world.marks.add("data.left_behind");
    ++data_.kept[id];
}

void NodeProcess::forget_data(const Uuid& allocation) {
    data_.kept.erase(allocation);
    data_.arrived.erase(allocation);
    data_.fetching.erase(allocation);
}

}  // namespace drover::sim
