#include "sim/cluster/connections.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration look_interval = std::chrono::milliseconds{250};
// As long as the agent's transport takes to give up a machine that acknowledges nothing.
constexpr Duration vanished = std::chrono::seconds{5};

std::string node_of(const ServerProcess& server) {
    return Uuid::from_raw(server.info().id())->text();
}

bool cut(const World& world, std::uint32_t one, std::uint32_t other) {
    return world.network.cut(one, other) || world.network.cut(other, one);
}

}  // namespace

void Connections::begin(World& world) {
    if (!std::exchange(begun_, true)) look(world);
}

void Connections::look(World& world) {
    for (Connection& one : open_) {
        look_at(world, one.dialling, one.dialled);
        look_at(world, one.dialled, one.dialling);
    }
    std::erase_if(open_,
                  [](const Connection& one) { return !one.dialling.open && !one.dialled.open; });
    for (ServerProcess& server : world.servers) {
        if (!server.runs() || server.paused(world.now())) continue;
        dial(world, server);
        ask_others(world, server);
    }
    world.greetings.look(world);
    world.after(look_interval, [](World& later) { later.connections.look(later); });
}

bool Connections::stands(const World& world, const End& end) {
    const ServerProcess& server = world.servers[end.server];
    return end.open && server.runs() && server.incarnation() == end.incarnation &&
           server.address() == end.address;
}

// A process that ends says so, if its machine can still be heard; whoever moves says nothing.
void Connections::look_at(World& world, End& end, const End& other) {
    if (!end.open) return;
    if (!stands(world, end)) return close(world, end);
    const bool in_reach = !cut(world, end.server, other.server);
    if (in_reach && stands(world, other)) {
        end.silent_since.reset();
        return;
    }
    const bool told = in_reach && world.servers[other.server].address() == other.address;
    if (!end.silent_since) end.silent_since = world.now();
    if (told || world.now() - *end.silent_since >= vanished) close(world, end);
}

void Connections::close(World& world, End& end) {
    end.open = false;
    ServerProcess& server = world.servers[end.server];
    if (server.incarnation() != end.incarnation) return;  // its book went with it
    const auto peer = std::ranges::find_if(
        world.servers, [&](const ServerProcess& one) { return node_of(one) == end.other.node; });
    server.book().closed(world.now(), peer->raft_id().value(), end.other);
}

void Connections::dial(World& world, ServerProcess& server) {
    const std::vector<membership::Place> places = server.book().places();
    const auto is_mine = [&](const End& end) {
        return end.open && end.server == server.number() && !end.other.dialled.empty();
    };
    for (Connection& one : open_) {
        if (!is_mine(one.dialling)) continue;
        const membership::Place place{one.dialling.other.dialled, one.dialling.other.node};
        if (std::ranges::find(places, place) == places.end()) close(world, one.dialling);
    }
    for (const membership::Place& place : places) {
        const bool stands = std::ranges::any_of(open_, [&](const Connection& one) {
            return is_mine(one.dialling) && one.dialling.other.dialled == place.address &&
                   one.dialling.other.node == place.node;
        });
        if (stands) continue;
        ServerProcess* const there = world.listener(place.address);
        if (there == nullptr || cut(world, server.number(), there->number())) {
            server.book().dial_failed(world.now(), place, "no answer");
        } else if (node_of(*there) != place.node) {
            server.book().dial_failed(world.now(), place, "another agent answers there");
        } else {
            connect(world, server, *there, place);
        }
    }
}

void Connections::connect(World& world, ServerProcess& from, ServerProcess& to,
                          const membership::Place& place) {
    const std::string number = std::to_string(next_++);
    Connection made;
    made.dialling = {from.number(),
                     from.incarnation(),
                     from.address(),
                     {node_of(to), to.address(), place.address, number}};
    made.dialled = {
        to.number(), to.incarnation(), to.address(), {node_of(from), from.address(), "", number}};
    from.book().opened(world.now(), to.raft_id().value(), made.dialling.other);
    to.book().opened(world.now(), from.raft_id().value(), made.dialled.other);
    open_.push_back(std::move(made));
    world.marks.add("server.connected");
}

void Connections::ask_others(World& world, ServerProcess& server) const {
    if (!server.book().misses_somebody()) return;
    for (const membership::Place& place : server.book().reached()) {
        ServerProcess* const there = world.listener(place.address);
        if (there == nullptr || cut(world, server.number(), there->number())) continue;
        server.book().heard_of(there->book().members(world.now(), 0));
    }
}

}  // namespace drover::sim
