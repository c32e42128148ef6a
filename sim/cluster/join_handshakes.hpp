// Runs the join handshake (engine/membership) on every server, on the port next to the RPC port.
// Servers that changed their addresses while unreachable find each other through the handshake, at
// the configured join addresses or through a third server.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/membership/membership.hpp"

namespace drover::sim {

class ServerProcess;
class World;

class JoinHandshakes {
public:
    // Starts a handshake for each newly started server, reports address changes to the handshakes,
    // and fires their timers.
    void poll(World& world);

private:
    // The handshake of one server process. A restarted process begins with no known peers.
    struct Participant {
        std::uint64_t incarnation;
        std::string address;
        membership::Membership handshake;
    };
    static Participant participant_of(const World& world, const ServerProcess& server);
    void step(World& world, std::uint32_t server, const membership::Input& input);
    void send(World& world, std::uint32_t from, const membership::SendMessage& effect);

    std::map<std::uint32_t, Participant> participants_;
};

}  // namespace drover::sim
