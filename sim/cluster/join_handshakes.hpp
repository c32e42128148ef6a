// The join handshake (engine/membership) that every server goes on with as a member, on the port
// beside the one of consensus. By it servers find each other that have moved while nobody heard
// them: at the addresses that were configured, and by what a third one knows.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/membership/membership.hpp"

namespace drover::sim {

class ServerProcess;
class World;

class Greetings {
public:
    // Starts the handshake of whoever was started, tells it where its server is now, and gives it
    // its time.
    void look(World& world);

private:
    // Of one process: a new one knows nobody.
    struct Greeter {
        std::uint64_t incarnation;
        std::string address;
        membership::Membership handshake;
    };
    static Greeter greeter_of(const World& world, const ServerProcess& server);
    void step(World& world, std::uint32_t server, const membership::Input& input);
    void send(World& world, std::uint32_t from, const membership::SendMessage& effect);

    std::map<std::uint32_t, Greeter> greeters_;
};

}  // namespace drover::sim
