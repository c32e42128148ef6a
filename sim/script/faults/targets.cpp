// Resolves the target selectors of a timeline step to the servers and nodes that match now.
#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/view.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/targets.hpp"

namespace drover::sim {
namespace {

std::set<std::uint32_t> select_servers(const World& world, const ServerRoles& roles,
                                       const Selector& selector, Prng& prng) {
    using Kind = Selector::Kind;
    const auto& running = roles.running;
    const auto leader = roles.leader;
    std::vector<std::uint32_t> all, followers = running;
    std::erase(followers, leader);
    for (const auto& server : world.servers) all.push_back(server.number());
    const std::size_t majority = all.size() / 2 + 1;
    const auto first = [](const std::vector<std::uint32_t>& list, std::size_t count) {
        return std::set<std::uint32_t>{
            list.begin(), list.begin() + static_cast<std::ptrdiff_t>(std::min(count, list.size()))};
    };
    switch (selector.kind) {
        case Kind::leader:
            return !leader ? std::set<std::uint32_t>{} : std::set{*leader};
        case Kind::follower:
            if (!leader || followers.size() < selector.number) return {};
            return {followers[selector.number - 1]};
        case Kind::server:
            return selector.number <= all.size() ? std::set{selector.number - 1}
                                                 : std::set<std::uint32_t>{};
        case Kind::server_of_release:
        case Kind::follower_of_release: {
            const auto& among = selector.kind == Kind::follower_of_release ? followers : running;
            const auto found = std::ranges::find_if(among, [&](std::uint32_t one) {
                return world.servers[one].release() == selector.release;
            });
            return found == among.end() ? std::set<std::uint32_t>{} : std::set{*found};
        }
        case Kind::server_datacenter:
        case Kind::site:
            std::erase_if(all, [&](std::uint32_t one) {
                return world.servers[one].info().datacenter() != selector.place;
            });
            [[fallthrough]];
        case Kind::servers:
            return first(all, all.size());
        // The minority includes the leader, because that is the harder case for Raft.
        case Kind::minority: {
            auto chosen = first(followers, all.size() - majority - (!leader ? 0 : 1));
            if (leader && all.size() > 2) chosen.insert(*leader);
            return chosen;
        }
        case Kind::majority:
            return first(followers, majority);
        case Kind::random_server: {
            std::set<std::uint32_t> chosen;
            while (!running.empty() &&
                   chosen.size() <
                       std::min<std::size_t>(std::max(1U, selector.number), running.size())) {
                chosen.insert(running[prng.below(running.size())]);
            }
            return chosen;
        }
        default:
            return {};
    }
}

// Returns the ids of the nodes that hold the allocation of a `holder` selector.
std::set<Uuid> holder_nodes(const World& world, const ServerRoles& roles,
                            const Selector& selector) {
    const auto job = roles.view != nullptr ? roles.view->job(world.key_of(selector.job)) : nullptr;
    if (!job) return {};
    const std::string name =
        "." + job->task_groups(0).name() + "[" + std::to_string(selector.number) + "]";
    std::set<Uuid> ids;
    for (const auto& row : roles.view->allocations_of(world.key_of(selector.job))) {
        if (!row->terminal() && row->body.name().ends_with(name)) ids.insert(row->node_id);
    }
    return ids;
}

std::set<std::uint32_t> select_nodes(const World& world, const ServerRoles& roles,
                                     const Selector& selector, Prng& prng) {
    using enum Selector::Kind;
    const Selector::Kind kind = selector.kind;
    if (kind == node && selector.number <= world.nodes.size()) return {selector.number - 1};
    if (kind == random_node && !world.nodes.empty())
        return {static_cast<std::uint32_t>(prng.below(world.nodes.size()))};
    const auto holders = kind == holder ? holder_nodes(world, roles, selector) : std::set<Uuid>{};
    std::set<std::uint32_t> chosen;
    for (const NodeProcess& one : world.nodes) {
        const bool has_room = selector.number == 0 || chosen.size() < selector.number;
        if ((kind == nodes && has_room && (selector.pool.empty() || one.pool() == selector.pool)) ||
            ((kind == datacenter || kind == site) && one.datacenter() == selector.place) ||
            (kind == rack && one.rack() == selector.place) ||
            (kind == named_node && one.name() == selector.place) || holders.contains(one.id()))
            chosen.insert(one.number());
    }
    return chosen;
}

}  // namespace

std::set<Endpoint> Faults::select_endpoints(World& world, const std::vector<Selector>& selectors,
                                            bool& lacks_target) {
    ServerRoles roles;
    for (const auto& server : world.servers) {
        if (server.runs()) roles.running.push_back(server.number());
    }
    if (const auto* const leader = world.leader()) roles.leader = leader->number();
    if (const auto* const server = world.most_advanced()) roles.view = &server->view();
    return select_machines(world, roles, selectors, prng_, lacks_target);
}

std::set<Endpoint> select_machines(const World& world, const ServerRoles& roles,
                                   const std::vector<Selector>& selectors, Prng& prng,
                                   bool& lacks_target) {
    std::set<Endpoint> chosen;
    for (const auto& selector : selectors) {
        const auto servers = select_servers(world, roles, selector, prng);
        const auto nodes = select_nodes(world, roles, selector, prng);
        if (servers.empty() && nodes.empty()) lacks_target = true;
        chosen.insert(servers.begin(), servers.end());
        for (const std::uint32_t node : nodes) chosen.insert(world.endpoint_of_node(node));
    }
    return chosen;
}

}  // namespace drover::sim
