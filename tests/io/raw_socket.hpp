// Plain TCP sockets, for tests that need to control each byte.
#pragma once

#include <functional>
#include <string>
#include <thread>

#include "io/net/socket_address.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/socket.hpp"

namespace drover::io {

// The socket is invalid if the connection has failed.
inline drivers::UniqueFd connect_to(const std::string& ip, int port) {
    const agent::SocketAddress address{*Ip::parse(ip), static_cast<std::uint16_t>(port)};
    drivers::UniqueFd socket{::socket(address.family(), SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const timeval timeout{30, 0};  // only a failing test waits
    ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    if (::connect(socket.get(), address.raw(), address.size) != 0) socket.reset();
    return socket;
}

// A TCP server that passes each connection in turn to the test's function.
class RawServer {
public:
    explicit RawServer(std::function<void(int)> serve, const char* ip = "127.0.0.1",
                       std::uint16_t wanted_port = 0) {
        agent::SocketAddress address{*Ip::parse(ip), wanted_port};
        socket_.reset(::socket(address.family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
        // An earlier server may have left connections on that port.
        if (wanted_port != 0) os::allow_restart_on_port(socket_.get());
        if (::bind(socket_.get(), address.raw(), address.size) != 0) return;
        ::getsockname(socket_.get(), address.raw(), &address.size);
        port = ntohs(reinterpret_cast<sockaddr_in*>(address.raw())->sin_port);
        if (!serve) return;  // bound but not listening, so connections are refused
        ::listen(socket_.get(), SOMAXCONN);
        thread_ = std::jthread{[this, serve = std::move(serve)] {
            while (true) {
                const drivers::UniqueFd one{
                    ::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC)};
                if (!one.valid()) return;
                serve(one.get());
            }
        }};
    }
    ~RawServer() { ::shutdown(socket_.get(), SHUT_RDWR); }

    int port{};  // 0 if the address cannot be bound

private:
    drivers::UniqueFd socket_;
    std::jthread thread_;
};

}  // namespace drover::io
