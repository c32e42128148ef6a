// The part of io/os/socket.hpp that macOS does in its own way.
#include "io/os/socket.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

Duration round_trip_of(int socket) {
    tcp_connection_info info{};
    socklen_t size = sizeof info;
    (void)::getsockopt(socket, IPPROTO_TCP, TCP_CONNECTION_INFO, &info, &size);
    return std::chrono::milliseconds{info.tcpi_srtt};
}

void limit_retransmission(int socket, Duration timeout) {
    set_option(socket, IPPROTO_TCP, TCP_RXT_CONNDROPTIME,
               std::chrono::ceil<std::chrono::seconds>(timeout).count());
}

void keep_alive(int socket, Duration idle) {
    set_option(socket, IPPROTO_TCP, TCP_KEEPALIVE, idle / std::chrono::seconds{1});
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, 1);
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
}

void skip_time_wait(int /*socket*/) {}

}  // namespace drover::os
