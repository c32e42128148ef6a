// The part of io/os/socket.hpp that Linux does in its own way.
#include "io/os/socket.hpp"

#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

static_assert(interface_up == IFF_UP && interface_broadcast == IFF_BROADCAST &&
              interface_loopback == IFF_LOOPBACK && interface_point_to_point == IFF_POINTOPOINT &&
              interface_running == IFF_RUNNING && interface_multicast == IFF_MULTICAST);

Duration round_trip_of(int socket) {
    tcp_info info{};
    socklen_t size = sizeof info;
    (void)::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);
    return std::chrono::microseconds{info.tcpi_rtt};
}

void limit_retransmission(int socket, Duration timeout) {
    set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, timeout / std::chrono::milliseconds{1});
}

void keep_alive(int socket, Duration idle) {
    set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, idle / std::chrono::seconds{1});
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, 1);
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
}

void skip_time_wait(int socket) { set_option(socket, IPPROTO_TCP, TCP_LINGER2, -1); }

}  // namespace drover::os
