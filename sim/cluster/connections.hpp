// The connections that servers keep to each other, in place of the agent's transport: each dials
// where its address book says. Nothing is drawn and nothing takes time but to notice an end that
// has vanished. Until a server moves for the first time nobody looks: every address book is right
// then.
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
    // Some address is about to change: from now on it matters who is connected to whom.
    void begin(World& world);

private:
    struct End {
        std::uint32_t server{};
        std::uint64_t incarnation{};
        std::string address;
        membership::PeerConnection other;  // as this end sees it
        bool open{true};
        std::optional<Instant> silent_since{};
    };
    struct Connection {
        End dialling, dialled;
    };
    void look(World& world);
    static bool stands(const World& world, const End& end);
    static void look_at(World& world, End& end, const End& other);
    static void close(World& world, End& end);
    void dial(World& world, ServerProcess& server);
    void connect(World& world, ServerProcess& from, ServerProcess& to,
                 const membership::Place& place);
    void ask_others(World& world, ServerProcess& server) const;

    std::vector<Connection> open_;
    std::uint64_t next_{1};
    bool begun_{};
};

}  // namespace drover::sim
