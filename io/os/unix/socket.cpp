#include "io/os/socket.hpp"

#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <memory>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {
namespace {

Result<int> datagram_socket_to(const sockaddr* address, socklen_t size) {
    const int socket = make_socket(address->sa_family, SOCK_DGRAM);
    if (socket >= 0 && ::connect(socket, address, size) == 0) return socket;
    const int error = errno;
    if (socket >= 0) ::close(socket);
    return fail(Errc::internal, error_text(error));
}

}  // namespace

const bool fails_connect_as_exception = false;

void set_option(int socket, int level, int name, std::int64_t value) {
    const auto number = static_cast<int>(value);
    (void)::setsockopt(socket, level, name, &number, sizeof number);
}

std::optional<IpBytes> parse_ip(const std::string& text, bool v6) {
    IpBytes bytes{};
    if (::inet_pton(v6 ? AF_INET6 : AF_INET, text.c_str(), bytes.data()) != 1) return std::nullopt;
    return bytes;
}

std::string ip_text(const IpBytes& bytes, bool v6) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    ::inet_ntop(v6 ? AF_INET6 : AF_INET, bytes.data(), text.data(), text.size());
    return text.data();
}

bool has_ipv6() {
    const int socket = make_socket(AF_INET6, SOCK_STREAM);
    if (socket < 0) return false;
    sockaddr_in6 any{};
    any.sin6_family = AF_INET6;
    const bool is_bound = ::bind(socket, reinterpret_cast<const sockaddr*>(&any), sizeof any) == 0;
    ::close(socket);
    return is_bound;
}

ssize_t receive_now(int socket, void* room, std::size_t size) {
    return ::recv(socket, room, size, MSG_DONTWAIT);
}

ssize_t peek_now(int socket, void* room, std::size_t size) {
    return ::recv(socket, room, size, MSG_DONTWAIT | MSG_PEEK);
}

ssize_t send_now(int socket, const void* bytes, std::size_t size) {
    return ::send(socket, bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
}

int last_socket_error() { return errno; }

int errno_of_socket_error(long code) { return static_cast<int>(code); }

void close_socket(int socket) { ::close(socket); }

Readiness readiness_of(int socket) {
    pollfd one{socket, POLLIN | POLLOUT, 0};
    if (::poll(&one, 1, 0) <= 0) return {};
    const auto has = [&](int event) { return (one.revents & (event | POLLERR | POLLHUP)) != 0; };
    return {has(POLLIN), has(POLLOUT)};
}

void wait_until_writable(int socket, Duration timeout) {
    pollfd one{socket, POLLOUT, 0};
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(timeout).count();
    if (left > 0) ::poll(&one, 1, static_cast<int>(left));
}

void allow_restart_on_port(int socket) { set_option(socket, SOL_SOCKET, SO_REUSEADDR, 1); }

Result<int> connect_datagram(const std::string& host, const std::string& port) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_DGRAM;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found);
    if (error != 0) return fail(Errc::not_found, ::gai_strerror(error));
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owned{found, ::freeaddrinfo};
    while (found->ai_family != AF_INET && found->ai_next != nullptr) found = found->ai_next;
    return datagram_socket_to(found->ai_addr, found->ai_addrlen);
}

Result<int> connect_unix_datagram(const std::string& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path)
        return fail(Errc::invalid_argument, "the path is too long");
    path.copy(address.sun_path, path.size());
    return datagram_socket_to(reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

}  // namespace drover::os
