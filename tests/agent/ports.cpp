#include "tests/agent/ports.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <random>
#include <stdexcept>
#include <string>

namespace drover::agent::cluster {
namespace {

bool is_free(std::uint16_t port) {
    const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const bool bound =
        ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    ::close(socket);
    return bound;
}

bool are_free(std::uint16_t first, std::uint16_t count) {
    for (std::uint16_t i = 0; i < count; ++i) {
        if (!is_free(static_cast<std::uint16_t>(first + i))) return false;
    }
    return true;
}

// Takes a system-wide lock by binding an abstract socket, which is released when the process exits.
int take_name(const std::string& name) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    // abstract names begin with a NUL
    name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
    const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), size) == 0) return socket;
    ::close(socket);
    return -1;
}

}  // namespace

Ports::Ports(std::uint16_t count) {
    constexpr unsigned lowest = 10000, highest = 20000, size = 16;
    if (count > size) throw std::runtime_error{"at most 16 ports at a time"};
    std::random_device chance;
    for (int attempt = 0; attempt < 1000; ++attempt) {
        const unsigned block = chance() % ((highest - lowest) / size);
        first_ = static_cast<std::uint16_t>(lowest + block * size);
        name_ = take_name("drover-test-ports-" + std::to_string(first_));
        if (name_ >= 0 && are_free(first_, count)) return;
        if (name_ >= 0) ::close(name_);
    }
    throw std::runtime_error{"no free ports between 10000 and 20000"};
}

Ports::~Ports() { ::close(name_); }

}  // namespace drover::agent::cluster
