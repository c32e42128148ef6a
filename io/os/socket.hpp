// The socket calls that Asio lacks. See file.hpp for the conventions. A socket is no descriptor of
// a file on Windows, so only close_socket() may close it.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::os {

// Flags of a network interface, with Linux's values.
inline constexpr unsigned interface_up = 0x1, interface_broadcast = 0x2, interface_loopback = 0x8,
                          interface_point_to_point = 0x10, interface_running = 0x40,
                          interface_multicast = 0x1000;

// Whether a connection attempt that fails makes its socket exceptional instead of writable.
extern const bool fails_connect_as_exception;

// An IPv4 address takes the first four bytes.
using IpBytes = std::array<std::uint8_t, 16>;
[[nodiscard]] std::optional<IpBytes> parse_ip(const std::string& text, bool v6);
[[nodiscard]] std::string ip_text(const IpBytes& bytes, bool v6);
[[nodiscard]] bool has_ipv6();

// These three never block and raise no signal. EAGAIN means that the call would have blocked.
[[nodiscard]] ssize_t receive_now(int socket, void* room, std::size_t size);
[[nodiscard]] ssize_t peek_now(int socket, void* room, std::size_t size);
[[nodiscard]] ssize_t send_now(int socket, const void* bytes, std::size_t size);
// The system's own code for the last failed call, as Asio's errors hold it.
[[nodiscard]] int last_socket_error();
// Turns such a code, as libcurl reports it too, into a value of errno.
[[nodiscard]] int errno_of_socket_error(long code);
void close_socket(int socket);

// An error or a hang-up counts as both. On Linux, any descriptor will do.
struct Readiness {
    bool can_read{}, can_write{};
};
[[nodiscard]] Readiness readiness_of(int socket);
void wait_until_writable(int socket, Duration timeout);

// Lets a restarted server listen at once, but never lets two servers share a port.
void allow_restart_on_port(int socket);
// Returns 0 if the system does not know.
[[nodiscard]] Duration round_trip_of(int socket);
// The connection fails when its peer acknowledges nothing for this long.
void limit_retransmission(int socket, Duration timeout);
// Probes the peer each second once the connection has been idle for this long.
void keep_alive(int socket, Duration idle);
// Releases the port as soon as the peer has acknowledged the close, where the system can.
void skip_time_wait(int socket);

// Both return a connected socket. IPv4 is preferred: most statsd servers listen only there, and
// "localhost" resolves to ::1 first.
[[nodiscard]] Result<int> connect_datagram(const std::string& host, const std::string& port);
[[nodiscard]] Result<int> connect_unix_datagram(const std::string& path);

}  // namespace drover::os
