#include "sim/script/faults/swarm.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/scenario/vocabulary.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Log-uniform between 2^low and 2^high units.
std::uint64_t log_uniform(Prng& prng, std::uint64_t low, std::uint64_t high) {
    const std::uint64_t exponent = prng.between(low, high);
    return (1ULL << exponent) + prng.below(1ULL << exponent);
}

}  // namespace

bool strikes_at_moments(Family family) {
    switch (family) {
        case Family::partition:
        case Family::pause:
        case Family::crash:
        case Family::crash_after_append:
        case Family::crash_in_write:
        case Family::node_loss:
        case Family::agent_crash:
        case Family::membership:
        case Family::move:
        case Family::drain:
        case Family::eligibility:
        case Family::scale:
        case Family::revert:
        case Family::dispatch:
        case Family::garbage:
        case Family::engine_restart:
        case Family::full_disk:
        case Family::template_change:
        case Family::rack_loss:
        case Family::datacenter_loss:
        case Family::task_requests:
        case Family::node_garbage:
        case Family::snapshot_damage:
        case Family::disk_errors:
        case Family::key_rotation:
        case Family::key_file:
        case Family::vault_outage:
        case Family::consul_outage:
            return true;
        default:
            return !step_pattern(family).empty();
    }
}

SwarmFaults::SwarmFaults(const Scenario& scenario, const Prng& root)
    : options_{scenario.swarm}, prng_{root.stream("swarm.faults")} {
    if (options_.enabled) draw(scenario, root.stream("swarm.options"));
}

void SwarmFaults::draw(const Scenario& scenario, Prng prng) {
    for (const Family family : scenario.swarm.families) {
        // Every family draws from its own stream: a family added later moves no other's options.
        Prng own = prng.stream(word_of(family_words, family));
        if (!options_.share.happens(own)) continue;
        Drawn drawn;
        drawn.interval = std::chrono::milliseconds{log_uniform(own, 9, 14)};  // 0.5 s to 32 s
        drawn.chance = Chance{log_uniform(own, 10, 16)};                      // 0.1 % to 13 %
        drawn.extra = std::chrono::microseconds{log_uniform(own, 10, 17)};    // 1 ms to 262 ms
        drawn_[family] = drawn;
    }
}

Knobs SwarmFaults::knobs(Knobs base) const {
    if (has(Family::one_entry_messages)) base.max_message_bytes = 0;
    if (has(Family::tiny_inflight)) base.max_inflight_messages = 1;
    if (has(Family::small_snapshots)) {
        base.snapshot_entries = 16;
        base.trailing_entries = 4;
    }
    if (has(Family::snapshot_parts)) base.snapshot_part_bytes = 512;
    if (has(Family::plain_elections)) base.plain_elections = true;
    if (has(Family::eager_appends)) base.eager_appends = true;
    if (has(Family::early_apply)) base.early_apply = true;
    if (has(Family::followers_plan)) base.nodes_per_lane = 1;
    return base;
}

Duration SwarmFaults::delay(Family family, Prng& prng) const {
    const auto found = drawn_.find(family);
    if (stopped_ || found == drawn_.end()) return {};
    return prng.between(Duration{}, found->second.extra);
}

Chance SwarmFaults::task_exit_chance() const {
    const auto found = drawn_.find(Family::task_exit);
    return stopped_ || found == drawn_.end() ? Chance{} : found->second.chance;
}

std::string SwarmFaults::describe() const {
    if (!options_.enabled) return {};
    std::string text = "# drawn\nswarm_drawn:\n";
    for (const auto& [family, drawn] : drawn_) {
        text += "  " + std::string{word_of(family_words, family)} + ": {";
        if (strikes_at_moments(family)) {
            text += "interval: " + std::to_string(drawn.interval.count() / 1'000'000) + "ms";
        } else {
            text += "chance_ppm: " + std::to_string(drawn.chance.ppm) +
                    ", extra: " + std::to_string(drawn.extra.count() / 1'000) + "us";
        }
        text += "}\n";
    }
    return text;
}

void SwarmFaults::start(World& world) {
    const auto chance = [&](Family family) {
        return has(family) ? drawn_.at(family).chance : Chance{};
    };
    world.network.add_disturbance({.loss = chance(Family::loss),
                                   .duplicate = chance(Family::duplicate),
                                   .reorder = chance(Family::reorder),
                                   .delay = has(Family::delay) ? drawn_.at(Family::delay).extra
                                                               : Duration{},
                                   .of_swarm = true});
    for (const auto& [family, drawn] : drawn_) {
        world.marks.add_family(word_of(family_words, family));
        if (strikes_at_moments(family)) strike_later(world, family);
    }
    if (has(Family::wire)) world.filters.encode_from_now_on();
    if (has(Family::distance)) make_one_server_distant(world);
}

void SwarmFaults::stop(World& world) {
    stopped_ = true;
    world.network.heal();
    if (has(Family::membership)) world.part<Members>().add_all(world);
    return_nodes(world);
}

Duration SwarmFaults::stable_time() {
    // Most faults are short, a few are long.
    const Duration span = options_.stability_max - options_.stability_min;
    const Duration first = prng_.between(Duration{}, span);
    return options_.stability_min + std::min(first, prng_.between(Duration{}, span));
}

void SwarmFaults::strike_later(World& world, Family family) {
    const Duration mean = drawn_.at(family).interval;
    world.after(prng_.between(mean / 4, mean * 2),
                [family](World& later) { later.part<SwarmFaults>().strike(later, family); });
}

void SwarmFaults::strike(World& world, Family family) {
    if (stopped_) return;
    const Duration lasting = stable_time();
    const auto server = static_cast<std::uint32_t>(prng_.below(world.servers.size()));
    switch (family) {
        case Family::partition:
            strike_partition(world, lasting);
            break;
        case Family::pause:
        case Family::crash:
        case Family::crash_after_append:
        case Family::crash_in_write:
            strike_server(world, family, server, lasting);
            break;
        case Family::agent_crash:
            strike_agent(world);
            break;
        case Family::membership:
            strike_membership(world, server, lasting);
            break;
        case Family::move:
            strike_address(world, server, lasting);
            break;
        case Family::rack_loss:
        case Family::datacenter_loss:
            strike_place(world, family, lasting);
            break;
        case Family::scale:
        case Family::revert:
        case Family::dispatch:
        case Family::garbage:
        case Family::template_change:
            strike_job(world, family);
            break;
        case Family::node_loss:
        case Family::drain:
        case Family::eligibility:
        case Family::engine_restart:
        case Family::full_disk:
            strike_node(world, family, lasting);
            break;
        case Family::task_requests:
        case Family::node_garbage:
            strike_tasks(world, family, lasting);
            break;
        case Family::snapshot_damage:
        case Family::disk_errors:
            strike_disk(world, family, server, lasting);
            break;
        case Family::key_rotation:
        case Family::key_file:
            strike_keys(world, family, server, lasting);
            break;
        case Family::vault_outage:
        case Family::consul_outage:
            strike_external(world, family, lasting);
            break;
        default:
            strike_with_step(world, family, lasting);
    }
    strike_later(world, family);
}

void SwarmFaults::strike_server(World& world, Family family, std::uint32_t server,
                                Duration lasting) {
    // Back before anybody has missed it: what it forgot matters most then.
    if (family == Family::crash_in_write)
        lasting = std::chrono::milliseconds{log_uniform(prng_, 2, 9)};
    const bool is_kill = family == Family::crash && prng_.chance(1, 2);
    report_step(world, is_kill ? "kill" : word_of(family_words, family), server,
                time_key(family == Family::pause ? "for" : "restart", lasting));
    ServerProcess& process = world.servers[server];
    if (family == Family::pause) process.pause(world, lasting);
    if (is_kill) process.close_connections(world);
    if (family == Family::crash) world.part<Faults>().crash(world, server, Persist::any, lasting);
    if (family == Family::crash_after_append) process.crash_after_next_append(lasting);
    if (family == Family::crash_in_write) process.crash_in_next_write(lasting);
}

// Most agents die while they write: what they had announced and what they had not matters then.
void SwarmFaults::strike_agent(World& world) {
    if (world.nodes.empty()) return;
    const auto node = static_cast<std::uint32_t>(prng_.below(world.nodes.size()));
    const Duration back_after = std::chrono::milliseconds{log_uniform(prng_, 2, 12)};
    const bool at_once = prng_.chance(1, 4);
    report_step(world, at_once ? "kill" : "crash-in-write", world.endpoint_of_node(node),
                time_key("restart", back_after));
    if (at_once) {
        world.part<Faults>().kill_agent(world, node, back_after);
    } else {
        world.nodes[node].disk.kill_agent_in_next_write(back_after);
    }
}

void SwarmFaults::strike_disk(World& world, Family family, std::uint32_t server, Duration lasting) {
    ServerProcess& process = world.servers[server];
    if (family == Family::snapshot_damage) {
        report_step(world, "damage-snapshot", server);
        (void)process.damage_snapshot();
    } else if (prng_.chance(1, 2)) {
        report_step(world, "fail-write", server, time_key("restart", lasting));
        process.fail_next_write(lasting);
    } else {
        report_step(world, "fail-snapshots", server, time_key("for", lasting));
        process.fail_snapshots(world.now() + lasting);
    }
}

// Three stay in, so that one of those may still fail.
void SwarmFaults::strike_address(World& world, std::uint32_t server, Duration lasting) {
    const bool restarts = prng_.chance(1, 2);
    report_step(world, "move", server, restarts ? time_key("restart", lasting) : "");
    world.part<Faults>().move(world, server, restarts ? std::optional{lasting} : std::nullopt);
}

void SwarmFaults::strike_membership(World& world, std::uint32_t server, Duration lasting) {
    if (world.part<Members>().out(server) ||
        world.servers.size() < world.part<Members>().out_count() + 4)
        return;
    report_step(world, "remove-server", server, time_key("for", lasting));
    world.part<Members>().remove(world, server);
    world.after(lasting, [server](World& later) { later.part<Members>().add(later, server); });
}

void SwarmFaults::make_one_server_distant(World& world) {
    const auto distant =
        static_cast<std::uint32_t>(world.stream("swarm.distance").below(world.servers.size()));
    // There and back again stays below an election timeout.
    world.network.set_distant(distant, drawn_.at(Family::distance).extra / 2);
}

void SwarmFaults::strike_partition(World& world, Duration lasting) {
    // Every server and node falls on one side or the other; at times only in one direction.
    std::set<Endpoint> one, other;
    const auto endpoints = static_cast<Endpoint>(world.servers.size() + world.nodes.size());
    for (Endpoint endpoint = 0; endpoint < endpoints; ++endpoint) {
        (prng_.chance(1, 2) ? one : other).insert(endpoint);
    }
    const bool one_way = prng_.chance(1, 3);
    report_cut(world, one, other, one_way, lasting);
    world.part<Faults>().cut(world, std::move(one), std::move(other), one_way, lasting);
}

void SwarmFaults::strike_place(World& world, Family family, Duration lasting) {
    if (world.nodes.empty()) return;
    const NodeProcess& hit = world.nodes[prng_.below(world.nodes.size())];
    std::set<Endpoint> inside, outside;
    for (Endpoint server = 0; server < world.servers.size(); ++server) outside.insert(server);
    std::vector<std::uint32_t> nodes;
    for (std::uint32_t node = 0; node < world.nodes.size(); ++node) {
        const NodeProcess& one = world.nodes[node];
        const bool with_it = one.datacenter() == hit.datacenter() &&
                             (family == Family::datacenter_loss || one.rack() == hit.rack());
        (with_it ? inside : outside).insert(world.endpoint_of_node(node));
        if (with_it) nodes.push_back(node);
    }
    const bool is_cut = prng_.chance(1, 2);
    report_step(world, (is_cut ? "partition, target: " : "lose, target: ") +
                           target_text(world, inside) + time_key("for", lasting));
    if (is_cut)
        return world.part<Faults>().cut(world, std::move(inside), std::move(outside), false,
                                        lasting);
    for (const std::uint32_t node : nodes) world.part<Faults>().lose_node(world, node, lasting);
}

}  // namespace drover::sim
