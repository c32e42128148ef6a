// The UDP and TCP sockets of the DNS server. They transport messages without parsing them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/dns/message.hpp"
#include "engine/base/result.hpp"
#include "io/os/files/posix.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent::dns {

// The loop must be stopped before this object is destroyed.
class Listeners {
public:
    // Must be called exactly once, immediately or later. Empty `bytes` send no response.
    using Respond = std::function<void(const std::string& bytes)>;
    using OnQuery = std::function<void(std::string_view bytes, IpProtocol, Respond)>;

    Listeners(io::Strand& loop, OnQuery on_query) : loop_{loop}, on_query_{std::move(on_query)} {}

    // Call this before serve(), on any thread. The error names the remedy.
    [[nodiscard]] Result<void> bind(const io::Ip& address, std::uint16_t port);
    // Call this on the loop's thread.
    void serve();

private:
    struct Connection {
        drivers::UniqueFd socket;
        std::string in{}, out{};
        bool awaits_answer{};
        bool is_advancing{};
        io::Strand::Timer idle{};
    };

    void receive(int socket);
    void listen(int socket);
    void accept(int socket);
    void on_ready(std::uint64_t number);
    void advance(std::uint64_t number);
    void take_answer(std::uint64_t number, const std::string& bytes);
    void keep_open(std::uint64_t number);
    void close(std::uint64_t number);

    io::Strand& loop_;
    const OnQuery on_query_;
    std::vector<drivers::UniqueFd> udp_, tcp_;
    std::map<std::uint64_t, Connection> connections_;
    std::uint64_t accepted_{};
};

}  // namespace drover::agent::dns
