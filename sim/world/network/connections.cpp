#include "sim/world/network/connections.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration poll_interval = std::chrono::milliseconds{250};
// The agent's real transport drops a connection after this time without an acknowledgement.
constexpr Duration dead_peer_timeout = std::chrono::seconds{5};

std::string node_of(const ServerProcess& server) {
    return Uuid::from_raw(server.info().id())->text();
}

}  // namespace

void Connections::begin(World& world) {
    if (!std::exchange(begun_, true)) poll(world);
}

void Connections::poll(World& world) {
    for (Connection& one : open_) {
        check_end(world, one.dialling, one.dialled);
        check_end(world, one.dialled, one.dialling);
    }
    std::erase_if(open_,
                  [](const Connection& one) { return !one.dialling.open && !one.dialled.open; });
    for (ServerProcess& server : world.servers) {
        if (!server.runs() || server.paused(world.now())) continue;
        dial(world, server);
        discover_peers(world, server);
    }
    world.join_handshakes.poll(world);
    world.after(poll_interval, [](World& later) { later.connections.poll(later); });
}

bool Connections::is_up(const World& world, const End& end) {
    const ServerProcess& server = world.servers[end.server];
    return end.open && server.runs() && server.incarnation() == end.incarnation &&
           server.address() == end.address;
}

// A peer whose process exits closes the connection at once, if its machine is reachable. A peer
// that changes its address sends nothing, so the connection times out.
void Connections::check_end(World& world, End& end, const End& other) {
    if (!end.open) return;
    if (!is_up(world, end)) return close(world, end);
    const bool in_reach = !world.network.cut_either_way(end.server, other.server);
    if (in_reach && is_up(world, other)) {
        end.silent_since.reset();
        return;
    }
    const bool is_reset = in_reach && world.servers[other.server].address() == other.address;
    if (!end.silent_since) end.silent_since = world.now();
    if (is_reset || world.now() - *end.silent_since >= dead_peer_timeout) close(world, end);
}

void Connections::close(World& world, End& end) {
    end.open = false;
    ServerProcess& server = world.servers[end.server];
    if (server.incarnation() != end.incarnation) return;  // the address book ended with the process
    server.book().closed(world.now(server.number()), end.other_id, end.other);
}

void Connections::dial(World& world, ServerProcess& server) {
    const std::vector<membership::PeerEndpoint> places = server.book().places();
    const auto is_mine = [&](const End& end) {
        return end.open && end.server == server.number() && !end.other.dialled.empty();
    };
    for (Connection& one : open_) {
        if (!is_mine(one.dialling)) continue;
        const membership::PeerEndpoint place{one.dialling.other.dialled, one.dialling.other.node};
        if (std::ranges::find(places, place) == places.end()) close(world, one.dialling);
    }
    for (const membership::PeerEndpoint& place : places) {
        const bool is_up = std::ranges::any_of(open_, [&](const Connection& one) {
            return is_mine(one.dialling) && one.dialling.other.dialled == place.address &&
                   one.dialling.other.node == place.node;
        });
        if (is_up) continue;
        ServerProcess* const there = world.listener(place.address);
        if (there == nullptr || world.network.cut_either_way(server.number(), there->number())) {
            server.book().dial_failed(world.now(server.number()), place, "no answer");
        } else if (node_of(*there) != place.node) {
            server.book().dial_failed(world.now(server.number()), place,
                                      "another agent answers there");
        } else {
            connect(world, server, *there, place);
        }
    }
}

void Connections::connect(World& world, ServerProcess& from, ServerProcess& to,
                          const membership::PeerEndpoint& place) {
    const std::string number = std::to_string(next_++);
    Connection connection;
    connection.dialling = {from.number(),
                           from.incarnation(),
                           from.address(),
                           {node_of(to), to.address(), place.address, number},
                           to.raft_id().value()};
    connection.dialled = {to.number(),
                          to.incarnation(),
                          to.address(),
                          {node_of(from), from.address(), "", number},
                          from.raft_id().value()};
    from.book().opened(world.now(from.number()), to.raft_id().value(), connection.dialling.other);
    to.book().opened(world.now(to.number()), from.raft_id().value(), connection.dialled.other);
    open_.push_back(std::move(connection));
    world.marks.add("server.connected");
}

void Connections::discover_peers(World& world, ServerProcess& server) const {
    if (!server.book().has_unconnected_member()) return;
    for (const membership::PeerEndpoint& place : server.book().reached()) {
        ServerProcess* const there = world.listener(place.address);
        if (there == nullptr || world.network.cut_either_way(server.number(), there->number()))
            continue;
        server.book().heard_of(there->book().members(world.now(there->number()), 0));
    }
}

}  // namespace drover::sim
