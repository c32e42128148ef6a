// The random faults that affect jobs and nodes: operator actions, full disks and restarts of the
// container runtime. See swarm.hpp.
#include <array>
#include <vector>

#include "engine/schema/job.pb.h"
#include "engine/schema/json_value.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/script/workloads/drains.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/variables.hpp"
#include "sim/world/world.hpp"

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

std::string job_text(const JobLoad& load) { return ", job: " + schema::print_json(load.id); }

}  // namespace

void SwarmFaults::strike_job(World& world, Family family) {
    if (family == Family::garbage) return strike_as(world, "collect-garbage");
    std::vector<const JobLoad*> loads;
    for (const JobLoad& load : world.scenario.jobs) {
        if (is_for(load, family)) loads.push_back(&load);
    }
    if (loads.empty()) return;
    const JobLoad& load = *loads[prng_.below(loads.size())];
    const auto count = static_cast<std::uint32_t>(prng_.below(2ULL * load.count + 1));
    const std::uint64_t draw = prng_.next();
    if (family == Family::template_change) {
        const Duration splay{std::chrono::milliseconds{draw % 5000}};
        report_step(world, "change-templates" + job_text(load) + time_key("for", splay));
        for (NodeProcess& node : world.nodes)
            node.driver.change_templates(world, load.id, splay, ChangeMode::restart);
        return;
    }
    const ServerProcess* const server = world.most_advanced();
    const auto job = server == nullptr ? nullptr : server->view().job(world.key_of(load.id));
    if (!job) return;
    if (family == Family::dispatch)
        return strike_as(world, "dispatch" + job_text(load) + ", token: " + std::to_string(draw));
    if (family == Family::revert) {
        const std::uint64_t version = job->version() == 0 ? 0 : draw % job->version();
        return strike_as(world,
                         "revert-job" + job_text(load) + ", version: " + std::to_string(version));
    }
    // The count may exceed what a step allows.
    report_step(world, "scale-job" + job_text(load) + ", count: " + std::to_string(count));
    world.part<Rollouts>().wish(world, scale_request(*job, count), "job.scaled", load.id);
}

void SwarmFaults::strike_node(World& world, Family family, Duration lasting) {
    if (world.nodes.empty()) return;
    const auto node = static_cast<std::uint32_t>(prng_.below(world.nodes.size()));
    const auto report = [&](std::string_view verb, const std::string& keys = {}) {
        report_step(world, verb, world.endpoint_of_node(node), time_key("for", lasting) + keys);
    };
    if (family == Family::node_loss) {
        report("lose");
        return world.part<Faults>().lose_node(world, node, lasting);
    }
    const Duration deadline = std::chrono::milliseconds{prng_.below(deadline_max_ms)};
    if (family == Family::engine_restart) {
        report("restart-engine");
        return world.nodes[node].driver.restart_runtime(world, lasting);
    }
    if (family == Family::full_disk) {
        report("fill-disk");
        world.nodes[node].disk.fill(world, lasting);
        // An agent whose write has failed starts no more tasks until it is restarted.
        world.after(lasting, [node](World& later) {
            if (later.nodes[node].lost()) return;
            report_step(later, "kill", later.endpoint_of_node(node));
            later.part<Faults>().kill_agent(later, node, agent_restart);
        });
        return;
    }
    // At least half of the nodes stay eligible.
    if (taken_out_.contains(node) || 2 * taken_out_.size() + 2 > world.nodes.size()) return;
    taken_out_.insert(node);
    if (family == Family::drain) {
        const bool ignores_system = prng_.chance(1, 3);
        report("drain",
               time_key("deadline", deadline) + (ignores_system ? ", ignore_system: true" : ""));
        world.part<Drains>().wish(world, node, {true, deadline, ignores_system});
    } else {
        report("make-ineligible");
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
    const std::uint64_t number = prng_.below(world.nodes.size());
    NodeProcess& node = world.nodes[number];
    const auto operate = [&](const std::string& verb) {
        const bool lasts = find_verb(world.scenario.verbs, verb)->form.takes("for");
        strike_as(world, verb +
                             ", target: " + target_text(world, {world.endpoint_of_node(number)}) +
                             (lasts ? time_key("for", lasting) : ""));
    };
    if (family == Family::node_garbage)
        return operate(prng_.chance(1, 3) ? "disk-pressure" : "collect-allocations");
    if (!world.scenario.jobs.empty() && prng_.chance(1, 4)) {
        const JobLoad& load = world.scenario.jobs[prng_.below(world.scenario.jobs.size())];
        const ChangeMode mode = prng_.chance(1, 2) ? ChangeMode::signal : ChangeMode::script;
        report_step(world, "change-templates" + job_text(load) + time_key("for", lasting) +
                               ", mode: " + std::string{word_of(change_mode_words, mode)});
        return node.driver.change_templates(world, load.id, lasting, mode);
    }
    constexpr std::array verbs{"restart-tasks", "signal-tasks", "pause-tasks", "renew-identity"};
    operate(verbs.at(prng_.below(verbs.size())));
}

void SwarmFaults::strike_keys(World& world, Family family, std::uint32_t server, Duration lasting) {
    if (family == Family::key_rotation) {
        const bool full = prng_.chance(1, 2);
        report_step(world, "rotate-key", server, full ? ", full: true" : "");
        return world.part<VariableWriters>().rotate_key(world, server, full);
    }
    if (!world.servers[server].keys().add_key_file()) return;
    report_step(world, "add-key-file", server, time_key("restart", lasting));
    world.part<Faults>().crash(world, server, Persist::all, lasting);
}

void SwarmFaults::strike_external(World& world, Family family, Duration lasting) {
    const bool is_vault = family == Family::vault_outage;
    const Outage last = is_vault ? Outage::sealed : Outage::data_loss;
    const auto outage = static_cast<Outage>(prng_.below(static_cast<std::uint64_t>(last) + 1));
    report_step(world, (is_vault ? "fail-vault, outage: " : "fail-consul, outage: ") +
                           std::string{word_of(outage_words, outage)} +
                           (outage == Outage::data_loss ? "" : time_key("for", lasting)));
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
