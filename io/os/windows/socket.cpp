// See io/os/socket.hpp. A SOCKET has 32 significant bits, so it fits an int.
#include "io/os/socket.hpp"

#include "io/os/windows/win32.hpp"

#include <mstcpip.h>
#include <ws2tcpip.h>

#include <algorithm>
#include <cerrno>
#include <memory>

namespace drover::os {
namespace {

constexpr int retransmission_seconds_option = 5;  // TCP_MAXRT, which mingw lacks

SOCKET native_socket(int socket) { return static_cast<SOCKET>(socket); }

void set_option(int socket, int level, int name, std::int64_t value) {
    const auto number = static_cast<int>(value);
    ::setsockopt(native_socket(socket), level, name, reinterpret_cast<const char*>(&number),
                 sizeof number);
}

// Winsock has no flag for one call, and Asio makes a socket non-blocking only when it first waits.
template <class Call>
ssize_t without_blocking(int socket, std::size_t size, Call call) {
    u_long is_non_blocking = 1;
    ::ioctlsocket(native_socket(socket), static_cast<long>(FIONBIO), &is_non_blocking);
    const int count =
        call(native_socket(socket), static_cast<int>(std::min<std::size_t>(size, INT_MAX)));
    if (count < 0) set_errno();
    return count;
}

Readiness select_one(int socket, bool wants_read, Duration timeout) {
    fd_set readable{wants_read ? 1U : 0U, {native_socket(socket)}};
    fd_set writable{1, {native_socket(socket)}}, failed = writable;
    const auto micros = timeout / std::chrono::microseconds{1};
    timeval wait{static_cast<long>(micros / 1'000'000), static_cast<long>(micros % 1'000'000)};
    if (::select(0, &readable, &writable, &failed, &wait) <= 0) return {};
    return {readable.fd_count + failed.fd_count > 0, writable.fd_count + failed.fd_count > 0};
}

}  // namespace

const bool fails_connect_as_exception = true;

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
    const SOCKET socket = ::socket(AF_INET6, SOCK_STREAM, 0);
    if (socket == INVALID_SOCKET) return false;
    sockaddr_in6 any{};
    any.sin6_family = AF_INET6;
    const bool is_bound = ::bind(socket, reinterpret_cast<const sockaddr*>(&any), sizeof any) == 0;
    ::closesocket(socket);
    return is_bound;
}

ssize_t receive_now(int socket, void* room, std::size_t size) {
    return without_blocking(socket, size, [&](SOCKET from, int count) {
        return ::recv(from, static_cast<char*>(room), count, 0);
    });
}

ssize_t peek_now(int socket, void* room, std::size_t size) {
    return without_blocking(socket, size, [&](SOCKET from, int count) {
        return ::recv(from, static_cast<char*>(room), count, MSG_PEEK);
    });
}

ssize_t send_now(int socket, const void* bytes, std::size_t size) {
    return without_blocking(socket, size, [&](SOCKET to, int count) {
        return ::send(to, static_cast<const char*>(bytes), count, 0);
    });
}

int last_socket_error() { return ::WSAGetLastError(); }

int errno_of_socket_error(long code) {
    set_errno(static_cast<DWORD>(code));
    return errno;
}

void close_socket(int socket) { ::closesocket(native_socket(socket)); }

Readiness readiness_of(int socket) { return select_one(socket, true, Duration{}); }

void wait_until_writable(int socket, Duration timeout) {
    if (timeout > Duration{}) select_one(socket, false, timeout);
}

// Windows allows that by default. Its SO_REUSEADDR would let a second server take the port.
void allow_restart_on_port(int /*socket*/) {}

Duration round_trip_of(int /*socket*/) { return {}; }

void limit_retransmission(int socket, Duration timeout) {
    set_option(socket, IPPROTO_TCP, retransmission_seconds_option,
               std::chrono::ceil<std::chrono::seconds>(timeout).count());
}

void keep_alive(int socket, Duration idle) {
    tcp_keepalive values{1, milliseconds_of(idle), 1000};
    DWORD size = 0;
    ::WSAIoctl(native_socket(socket), SIO_KEEPALIVE_VALS, &values, sizeof values, nullptr, 0, &size,
               nullptr, nullptr);
}

void skip_time_wait(int /*socket*/) {}

Result<int> connect_datagram(const std::string& host, const std::string& port) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_DGRAM;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found);
    if (error != 0) return fail(Errc::not_found, windows_error_text(static_cast<DWORD>(error)));
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owned{found, ::freeaddrinfo};
    while (found->ai_family != AF_INET && found->ai_next != nullptr) found = found->ai_next;
    const SOCKET socket = ::socket(found->ai_family, SOCK_DGRAM, 0);
    if (::connect(socket, found->ai_addr, static_cast<int>(found->ai_addrlen)) == 0)
        return static_cast<int>(socket);
    const DWORD failure = ::GetLastError();
    ::closesocket(socket);
    return fail(Errc::internal, windows_error_text(failure));
}

Result<int> connect_unix_datagram(const std::string& /*path*/) {
    return fail(Errc::unsupported, "Windows has no Unix sockets for datagrams");
}

}  // namespace drover::os
