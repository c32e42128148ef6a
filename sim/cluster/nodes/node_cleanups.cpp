// Removes the tasks, networks and directories of a simulated machine. Each removal takes its own
// time, so removals end in any order, and one is lost if the agent dies during it. The checks
// "cleanup" and "finished-work" find work that begins too early, or again.
#include <algorithm>
#include <utility>

#include "engine/client/records/records.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/types.hpp"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration disk_use_interval = std::chrono::seconds{1};
constexpr std::uint32_t pressed_disk_percent = 95;

template <class Key>
void erase_one(std::multiset<Key>& keys, const Key& key) {
    keys.erase(keys.find(key));
}

}  // namespace

// Engines of earlier releases expect no completion, so their cleanups take no time.
void NodeProcess::clean_up(World& world, std::function<void(World&, NodeProcess&)> work,
                           client::Input done) {
    if (!is_current()) return work(world, *this);
    Duration delay = world.scenario.world.tasks.destroy.draw(prng_);
    delay += world.part<Perturbations>().cleanup_delay(prng_);
    after(world, delay,
          [work = std::move(work), done = std::move(done)](World& later, NodeProcess& node) {
              work(later, node);
              node.tell(later, done);
          });
}

void NodeProcess::destroy_task(World& world, const client::TaskKey& key) {
    in_progress_.destroyed_tasks.insert(key);
    const auto destroy = [key](World& later, NodeProcess& node) {
        node.in_progress_.destroyed_tasks.erase(key);
        node.destroyed_at_[key] = later.now();
        const auto task = node.tasks_.extract(key);
        if (task.empty() || !task.mapped().running) return;
        --node.running_;
        later.census.add_tasks(task.mapped().job, -1);
    };
    clean_up(world, destroy, client::TaskDestroyed{key});
}

void NodeProcess::end_network(World& world, const Uuid& allocation) {
    in_progress_.ended_networks.insert(allocation);
    const auto end = [allocation](World& later, NodeProcess& node) {
        erase_one(node.in_progress_.ended_networks, allocation);
        if (node.networks_.end(allocation)) later.marks.add("task.network.ended");
    };
    clean_up(world, end, client::NetworkEnded{allocation});
}

void NodeProcess::destroy_directory(World& world, const Uuid& allocation) {
    const auto is_of_it = [&](const client::TaskKey& key) { return key.allocation == allocation; };
    const auto sets_up = [&](const auto& one) { return is_of_it(one.first); };
    if (std::ranges::any_of(in_progress_.destroyed_tasks, is_of_it) ||
        std::ranges::any_of(in_progress_.setups, sets_up)) {
        world.fail("cleanup", "the directory of allocation " + allocation.text() +
                                  " is removed while the host still works on one of its tasks");
    }
    if (!durable_.contains(client::records::allocation_key(allocation)))
        world.marks.add("node.leftover.found");
    world.notify(&Observer::allocation_files_deleted, allocation);
    in_progress_.destroyed_directories.insert(allocation);
    const auto destroy = [allocation](World& later, NodeProcess& node) {
        erase_one(node.in_progress_.destroyed_directories, allocation);
        if (node.networks_.end(allocation)) later.marks.add("task.network.ended");
        node.forget_data(allocation);
        node.directories_.erase(allocation);
        node.templates_.remove_files(allocation);
        std::erase_if(node.tokens_,
                      [&](const auto& token) { return std::get<Uuid>(token.first) == allocation; });
        if (node.has_run_.erase(allocation) != 0 && node.is_current())
            node.collected_.insert(allocation);
        later.marks.add("allocation.collected");
    };
    clean_up(world, destroy, client::GroundDestroyed{allocation});
}

void NodeProcess::check_may_build(World& world, const client::PrepareGround& effect) const {
    const std::string name = "allocation " + effect.allocation.text();
    if (in_progress_.destroyed_directories.contains(effect.allocation) ||
        in_progress_.ended_networks.contains(effect.allocation))
        return world.fail("cleanup", name + " is set up while its own removal is in progress");
    if (!effect.placed || directories_.contains(effect.allocation)) return;
    const auto previous = Uuid::from_raw(effect.placed->previous_allocation());
    if (previous && in_progress_.ended_networks.contains(*previous) &&
        networks_.exists(*previous)) {
        world.fail("cleanup",
                   name + " gets its network while that of its predecessor still holds the ports");
    }
}

void NodeProcess::check_may_start(World& world, const client::TaskKey& key) const {
    const auto name = [&] {
        return "task " + key.task + " of allocation " + key.allocation.text();
    };
    const auto earlier = in_progress_.destroyed_tasks.lower_bound({key.allocation, key.task, 0});
    if (earlier != in_progress_.destroyed_tasks.end() && earlier->allocation == key.allocation &&
        earlier->task == key.task)
        world.fail("cleanup", name() + " starts while its previous attempt is being destroyed");
    // A restored snapshot may predate the allocation's end.
    if (collected_.contains(key.allocation) && world.marks.count("cluster.restored") == 0)
        world.fail("finished-work", name() + " starts again after its allocation was collected");
}

std::string NodeProcess::leftover() const {
    if (!agent_runs() || !is_current()) return {};
    std::set<Uuid> known, live;
    for (const client::AllocationSummary& one : allocations()) {
        known.insert(one.id);
        const auto is_live = [](const auto& task) { return task.state->state() != "dead"; };
        if (std::ranges::any_of(one.tasks, is_live)) live.insert(one.id);
    }
    const std::string name = "node " + std::to_string(number_ + 1);
    for (const Uuid& id : directories_) {
        if (!known.contains(id)) return name + " keeps the directory of allocation " + id.text();
    }
    for (const Uuid& id : networks_.allocations()) {
        if (!live.contains(id)) return name + " keeps the network of allocation " + id.text();
    }
    return {};
}

void NodeProcess::press_disk(World& world, Duration lasting) {
    const bool is_reporting = world.now() < disk_pressed_until_;
    disk_pressed_until_ = std::max(disk_pressed_until_, world.now() + lasting);
    if (!is_reporting) report_disk_use(world);
}

void NodeProcess::report_disk_use(World& world) {
    if (world.now() >= disk_pressed_until_) return;
    tell(world, client::DisksMeasured{pressed_disk_percent, 0});
    world.after(disk_use_interval,
                [number = number_](World& later) { later.nodes[number].report_disk_use(later); });
}

}  // namespace drover::sim
