// The random faults that affect jobs and nodes: operator actions, full disks and restarts of the
// container runtime. See swarm.hpp.
#include <array>
#include <vector>

#include "engine/schema/job.pb.h"
#include "sim/cluster/world.hpp"
#include "sim/faults/faults.hpp"
#include "sim/faults/swarm.hpp"
#include "sim/workloads/drains.hpp"
#include "sim/workloads/rollouts.hpp"
#include "sim/workloads/variables.hpp"

namespace drover::sim {
namespace {

constexpr Duration agent_restart = std::chrono::seconds{1};
constexpr std::int64_t deadline_max_ms = 10'000;

bool is_for(const JobLoad& load, Family family) {
    switch (family) {
        case Family::scale:
            // Jobs with `every` are not scaled, because each new registration resets their count.
            return load.type == "service" && !load.is_parent() && !load.every;
        case Family::revert:
            return load.type == "service" && !load.is_parent() && load.every;
        case Family::dispatch:
            return load.parameterized;
        case Family::template_change:
            return load.type == "service" && !load.is_parent();
        default:
            return false;
    }
}

Verb verb_of(Family family) {
    switch (family) {
        case Family::scale:
            return Verb::scale_job;
        case Family::revert:
            return Verb::revert_job;
        case Family::dispatch:
            return Verb::dispatch;
        default:
            return Verb::collect_garbage;
    }
}

}  // namespace

void SwarmFaults::strike_job(World& world, Family family) {
    Step step;
    step.verb = verb_of(family);
    if (family == Family::garbage) {
        (void)world.part<Rollouts>().wish(world, step);
        return;
    }
    std::vector<const JobLoad*> loads;
    for (const JobLoad& load : world.scenario.jobs) {
        if (is_for(load, family)) loads.push_back(&load);
    }
    if (loads.empty()) return;
    const JobLoad& load = *loads[prng_.below(loads.size())];
    step.job = load.id;
    step.count = static_cast<std::uint32_t>(prng_.below(2ULL * load.count + 1));
    const std::uint64_t draw = prng_.next();
    if (family == Family::template_change) {
        const Duration splay{std::chrono::milliseconds{draw % 5000}};
        for (NodeProcess& node : world.nodes)
            node.change_templates(world, load.id, splay, ChangeMode::restart);
        return;
    }
    const ServerProcess* const server = world.most_advanced();
    const auto job = server == nullptr ? nullptr : server->view().job(world.key_of(load.id));
    if (!job) return;
    step.version = job->version() == 0 ? 0 : draw % job->version();
    step.content = std::to_string(draw);
    (void)world.part<Rollouts>().wish(world, step);
}

void SwarmFaults::strike_node(World& world, Family family, Duration lasting) {
    if (world.nodes.empty()) return;
    const auto node = static_cast<std::uint32_t>(prng_.below(world.nodes.size()));
    if (family == Family::node_loss) return world.part<Faults>().lose_node(world, node, lasting);
    const Duration deadline = std::chrono::milliseconds{prng_.below(deadline_max_ms)};
    if (family == Family::engine_restart) return world.nodes[node].restart_engine(world, lasting);
    if (family == Family::full_disk) {
        world.nodes[node].fill_disk(world, lasting);
        // An agent whose write has failed starts no more tasks until it is restarted.
        world.after(lasting, [node](World& later) {
            if (!later.nodes[node].lost())
                later.part<Faults>().kill_agent(later, node, agent_restart);
        });
        return;
    }
    // At least half of the nodes stay eligible.
    if (taken_out_.contains(node) || 2 * taken_out_.size() + 2 > world.nodes.size()) return;
    taken_out_.insert(node);
    if (family == Family::drain) {
        world.part<Drains>().wish(world, node, {true, deadline, prng_.chance(1, 3)});
    } else {
        world.part<Rollouts>().wish_eligibility(world, node, false);
    }
    world.after(lasting, [node, family](World& later) {
        if (later.part<SwarmFaults>().taken_out_.erase(node) == 0) return;
        if (family == Family::drain) {
            later.part<Drains>().wish(later, node, {});
        } else {
            later.part<Rollouts>().wish_eligibility(later, node, true);
        }
    });
}

void SwarmFaults::strike_tasks(World& world, Family family, Duration lasting) {
    if (world.nodes.empty()) return;
    NodeProcess& node = world.nodes[prng_.below(world.nodes.size())];
    if (family == Family::node_garbage) {
        if (prng_.chance(1, 3)) return node.press_disk(world, lasting);
        (void)node.operate(world, Verb::collect_allocations, lasting);
        return;
    }
    if (!world.scenario.jobs.empty() && prng_.chance(1, 4)) {
        const JobLoad& load = world.scenario.jobs[prng_.below(world.scenario.jobs.size())];
        const ChangeMode mode = prng_.chance(1, 2) ? ChangeMode::signal : ChangeMode::script;
        return node.change_templates(world, load.id, lasting, mode);
    }
    constexpr std::array verbs{Verb::restart_tasks, Verb::signal_tasks, Verb::pause_tasks,
                               Verb::renew_identity};
    (void)node.operate(world, verbs.at(prng_.below(verbs.size())), lasting);
}

void SwarmFaults::strike_keys(World& world, Family family, std::uint32_t server, Duration lasting) {
    if (family == Family::key_rotation)
        return world.part<VariableWriters>().rotate_key(world, server, prng_.chance(1, 2));
    if (world.servers[server].keys().add_key_file())
        world.part<Faults>().crash(world, server, Persist::all, lasting);
}

void SwarmFaults::strike_external(World& world, Family family, Duration lasting) {
    const bool is_vault = family == Family::vault_outage;
    const Outage last = is_vault ? Outage::sealed : Outage::data_loss;
    const auto outage = static_cast<Outage>(prng_.below(static_cast<std::uint64_t>(last) + 1));
    world.external.fail(world, is_vault ? Product::vault : Product::consul, outage, lasting);
}

void SwarmFaults::return_nodes(World& world) {
    for (const std::uint32_t node : taken_out_) {
        world.part<Drains>().wish(world, node, {});
        world.part<Rollouts>().wish_eligibility(world, node, true);
    }
    taken_out_.clear();
}

}  // namespace drover::sim
