// Simulates the connections between servers, in place of the agent's transport. Each server dials
// the addresses in its address book. The model uses no randomness, and only the detection of a
// silent peer takes time. It is inactive until a server first changes its address, because all
// address books are correct until then.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/membership/address_book.hpp"

namespace drover::sim {

class ServerProcess;
class World;

class Connections {
public:
    // Starts tracking connections. Call this before a server's address changes.
    void begin(World& world);

private:
    struct End {
        std::uint32_t server{};
        std::uint64_t incarnation{};
        std::string address;
        membership::PeerConnection other;  // the peer, as this end sees it
        std::uint64_t other_id{};
        bool open{true};
        std::optional<Instant> silent_since{};
    };
    struct Connection {
        End dialling, dialled;
    };
    void poll(World& world);
    static bool is_up(const World& world, const End& end);
    static void check_end(World& world, End& end, const End& other);
    static void close(World& world, End& end);
    void dial(World& world, ServerProcess& server);
    void connect(World& world, ServerProcess& from, ServerProcess& to,
                 const membership::PeerEndpoint& place);
    void discover_peers(World& world, ServerProcess& server) const;

    std::vector<Connection> open_;
    std::uint64_t next_{1};
    bool begun_{};
};

}  // namespace drover::sim
