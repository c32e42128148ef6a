// Wraps an IP address and port as a sockaddr for socket system calls.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdint>
#include <cstring>

#include "io/net/ip.hpp"

namespace drover::agent {

struct SocketAddress {
    SocketAddress() = default;  // for use as an output parameter
    SocketAddress(const io::Ip& ip, std::uint16_t port) {
        if (ip.v6) {
            sockaddr_in6 address{};
            address.sin6_family = AF_INET6;
            address.sin6_port = htons(port);
            std::memcpy(&address.sin6_addr, ip.bytes.data(), ip.size());
            std::memcpy(&storage, &address, size = sizeof address);
        } else {
            sockaddr_in address{};
            address.sin_family = AF_INET;
            address.sin_port = htons(port);
            std::memcpy(&address.sin_addr, ip.bytes.data(), ip.size());
            std::memcpy(&storage, &address, size = sizeof address);
        }
    }

    [[nodiscard]] int family() const { return storage.ss_family; }
    [[nodiscard]] sockaddr* raw() { return reinterpret_cast<sockaddr*>(&storage); }
    [[nodiscard]] const sockaddr* raw() const {
        return reinterpret_cast<const sockaddr*>(&storage);
    }

    sockaddr_storage storage{};
    socklen_t size = sizeof storage;
};

}  // namespace drover::agent
