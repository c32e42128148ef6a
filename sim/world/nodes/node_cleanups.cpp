#include "sim/world/nodes/node_cleanups.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "engine/client/records/records.hpp"
#include "engine/schema/allocation.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

template <class Key>
void erase_one(std::multiset<Key>& keys, const Key& key) {
    keys.erase(keys.find(key));
}

// Engines of earlier releases expect no completion, so their cleanups take no time.
void clean_up(World& world, NodeProcess& node, std::function<void(World&, NodeProcess&)> work,
              client::Input done) {
    if (!node.is_current()) return work(world, node);
    Duration delay = world.scenario.world.tasks.destroy.draw(node.prng());
    delay += world.part<Perturbations>().cleanup_delay(node.prng());
    node.after(world, delay,
               [work = std::move(work), done = std::move(done)](World& later, NodeProcess& same) {
                   work(later, same);
                   same.tell(later, done);
               });
}

}  // namespace

void NodeCleanups::destroy_task(World& world, const client::TaskKey& key) {
    destroyed_tasks_.insert(key);
    const auto destroy = [key](World& later, NodeProcess& node) {
        node.cleanups.destroyed_tasks_.erase(key);
        node.driver.destroy(later, key);
    };
    clean_up(world, world.nodes[node_], destroy, client::TaskDestroyed{key});
}

void NodeCleanups::end_network(World& world, const Uuid& allocation) {
    ended_networks_.insert(allocation);
    const auto end = [allocation](World& later, NodeProcess& node) {
        erase_one(node.cleanups.ended_networks_, allocation);
        if (node.networks.end(allocation)) later.marks.add("task.network.ended");
    };
    clean_up(world, world.nodes[node_], end, client::NetworkEnded{allocation});
}

void NodeCleanups::destroy_directory(World& world, const Uuid& allocation) {
    NodeProcess& node = world.nodes[node_];
    world.judge("cleanup");
    const auto is_of_it = [&](const client::TaskKey& key) { return key.allocation == allocation; };
    if (std::ranges::any_of(destroyed_tasks_, is_of_it) || node.setup.is_setting_up(allocation)) {
        world.fail("cleanup", "the directory of allocation " + allocation.text() +
                                  " is removed while the host still works on one of its tasks");
    }
    if (!node.disk.records().contains(client::records::allocation_key(allocation)))
        world.marks.add("node.leftover.found");
    world.notify(&Observer::allocation_files_deleted, allocation);
    destroyed_directories_.insert(allocation);
    const auto destroy = [allocation](World& later, NodeProcess& same) {
        erase_one(same.cleanups.destroyed_directories_, allocation);
        if (same.networks.end(allocation)) later.marks.add("task.network.ended");
        same.directories.remove(later, allocation);
    };
    clean_up(world, node, destroy, client::GroundDestroyed{allocation});
}

void NodeCleanups::check_may_build(World& world, const client::PrepareGround& effect) const {
    const NodeProcess& node = world.nodes[node_];
    world.judge("cleanup");
    const std::string name = "allocation " + effect.allocation.text();
    if (destroyed_directories_.contains(effect.allocation) ||
        ended_networks_.contains(effect.allocation))
        return world.fail("cleanup", name + " is set up while its own removal is in progress");
    if (!effect.placed || node.directories.exists(effect.allocation)) return;
    const auto previous = Uuid::from_raw(effect.placed->previous_allocation());
    if (previous && ended_networks_.contains(*previous) && node.networks.exists(*previous)) {
        world.fail("cleanup",
                   name + " gets its network while that of its predecessor still holds the ports");
    }
}

void NodeCleanups::check_may_start(World& world, const client::TaskKey& key) const {
    const auto name = [&] {
        return "task " + key.task + " of allocation " + key.allocation.text();
    };
    const auto earlier = destroyed_tasks_.lower_bound({key.allocation, key.task, 0});
    if (earlier != destroyed_tasks_.end() && earlier->allocation == key.allocation &&
        earlier->task == key.task)
        world.fail("cleanup", name() + " starts while its previous attempt is being destroyed");
    if (world.nodes[node_].directories.was_collected(world, key.allocation))
        world.fail("finished-work", name() + " starts again after its allocation was collected");
}

}  // namespace drover::sim
