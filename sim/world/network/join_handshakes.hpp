// Runs the join handshake (engine/membership) on every server, on the port next to the RPC port.
// Through the handshake, servers without state form a cluster or are admitted to one, and servers
// that changed their addresses while unreachable find each other again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/membership/membership.hpp"
#include "engine/raft/types.hpp"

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
        std::uint64_t process;
        std::string address;
        membership::Membership handshake;
        std::optional<bool> is_member{};  // as the handshake was last told
    };
    [[nodiscard]] Participant participant_of(const World& world, const ServerProcess& server) const;
    [[nodiscard]] bool listens(const World& world, std::uint32_t server) const;
    void save_promise(World& world, std::uint32_t server, const membership::SavedPromise& saved);
    static void admit(World& world, std::uint32_t server, const membership::Card& newcomer);
    void step(World& world, std::uint32_t server, const membership::Input& input);
    void send(World& world, std::uint32_t from, const membership::SendMessage& effect);

    std::map<std::uint32_t, Participant> participants_;
    std::map<raft::RaftId, membership::SavedPromise> promises_;  // on the servers' disks
};

}  // namespace drover::sim
