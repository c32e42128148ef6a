#include "sim/cluster/join_handshakes.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/schema/server.pb.h"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view join_port = ":4648";

// Returns the join address of the server that has this RPC address.
std::string join_address(const std::string& address) {
    return address.substr(0, address.rfind(':')).append(join_port);
}

// Returns the server's host name, which always resolves to its current address.
std::string name_of(std::uint32_t server) {
    return ("server-" + std::to_string(server + 1)).append(join_port);
}

membership::Card card_of(const World& world, const ServerProcess& server) {
    const schema::ServerInfo info = server.info();
    membership::Card card;
    card.id = *Uuid::from_raw(info.id());
    card.raft_id = info.raft_id();
    card.name = info.name();
    card.region = info.region();
    card.join_address = join_address(info.address());
    card.peer_address = info.address();
    card.bootstrap_expect = world.scenario.cluster.servers;
    card.raft_protocol = info.raft_protocol();
    card.release = info.release();
    card.has_state = true;
    card.told_at_ns = world.wall().value();
    return card;
}

}  // namespace

JoinHandshakes::Participant JoinHandshakes::participant_of(const World& world,
                                                           const ServerProcess& server) {
    membership::Config config;
    config.self = card_of(world, server);
    for (std::uint32_t other = 0; other < world.servers.size(); ++other) {
        if (other == server.number()) continue;
        config.join_addresses.push_back(world.scenario.cluster.joins_names
                                            ? name_of(other)
                                            : join_address(first_address(other)));
    }
    const Prng prng = world.stream("greetings", server.number());
    return {server.incarnation(),
            server.address(),
            {std::move(config), {}, world.now(), prng.stream("process", server.incarnation())}};
}

void JoinHandshakes::poll(World& world) {
    for (const ServerProcess& server : world.servers) {
        const std::uint32_t number = server.number();
        if (!server.runs() || server.paused(world.now())) continue;
        auto existing = participants_.find(number);
        if (existing == participants_.end() ||
            existing->second.incarnation != server.incarnation()) {
            existing = participants_.insert_or_assign(number, participant_of(world, server)).first;
        }
        Participant& participant = existing->second;
        if (std::exchange(participant.address, server.address()) != server.address()) {
            step(world, number, membership::SelfChanged{card_of(world, server)});
        }
        if (participant.handshake.next_deadline() <= world.now())
            step(world, number, membership::TimePassed{});
    }
}

void JoinHandshakes::step(World& world, std::uint32_t server, const membership::Input& input) {
    std::vector<membership::Effect> effects;
    participants_.at(server).handshake.step(world.now(), input, effects);
    for (const membership::Effect& effect : effects) {
        if (const auto* said = std::get_if<membership::SendMessage>(&effect)) {
            send(world, server, *said);
        } else if (const auto* heard = std::get_if<membership::ServerHeardOf>(&effect)) {
            const membership::Card& card = heard->card;
            world.servers[server].book().said(world.now(), card.raft_id, card.peer_address,
                                              card.told_at_ns);
        }
    }
}

void JoinHandshakes::send(World& world, std::uint32_t from, const membership::SendMessage& effect) {
    const auto there = std::ranges::find_if(world.servers, [&](const ServerProcess& server) {
        return effect.address == join_address(server.address()) ||
               effect.address == name_of(server.number());
    });
    if (there == world.servers.end()) return;
    for (const Duration delay : world.network.send(from, there->number())) {
        world.after(delay, [to = there->number(), address = there->address(),
                            message = effect.message](World& later) {
            const ServerProcess& server = later.servers[to];
            const auto participant = later.join_handshakes.participants_.find(to);
            const bool hears = participant != later.join_handshakes.participants_.end() &&
                               server.runs() &&
                               participant->second.incarnation == server.incarnation() &&
                               server.address() == address && !server.paused(later.now());
            if (!hears) return;
            later.marks.add("server.greeted");
            later.join_handshakes.step(later, to, membership::MessageReceived{message});
        });
    }
}

}  // namespace drover::sim
