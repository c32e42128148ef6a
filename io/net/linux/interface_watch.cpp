#include "io/net/interface_watch.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

namespace drover::io {
namespace {

constexpr Duration quiet_time = std::chrono::milliseconds{100};
constexpr int events_max = 20;  // re-read after this many events even if they keep coming

}  // namespace

Result<std::unique_ptr<InterfaceWatch>> InterfaceWatch::start(Interfaces known,
                                                              OnChange on_change) {
    const int notices =
        ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
    sockaddr_nl groups{};
    groups.nl_family = AF_NETLINK;
    groups.nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV4_ROUTE |
                       RTMGRP_IPV6_ROUTE;
    std::unique_ptr<InterfaceWatch> watch{
        new InterfaceWatch{std::move(known), std::move(on_change), notices}};
    InterfaceWatch* const self = watch.get();
    if (notices < 0 ||
        ::bind(notices, reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0 ||
        !self->strand_.watch(
            notices, Strand::readable, [self](Strand::Events) { self->take_events(); })) {
        return fail(Errc::internal, "cannot watch the addresses of this machine: " +
                                        std::generic_category().message(errno));
    }
    // A change before the netlink socket was opened produces no event.
    self->strand_.post([self] { self->read(); });
    return watch;
}

InterfaceWatch::~InterfaceWatch() {
    strand_.stop();
    if (netlink_fd_ >= 0) ::close(netlink_fd_);
}

// Discards the events. Lost events do not matter either, since all interfaces are re-read.
void InterfaceWatch::take_events() {
    std::array<char, 8192> notice{};
    while (::recv(netlink_fd_, notice.data(), notice.size(), 0) > 0 || errno == ENOBUFS) errno = 0;
    strand_.cancel(quiet_);
    if (++events_ >= events_max) return read();
    quiet_ = strand_.after(quiet_time, [this] { read(); });
}

void InterfaceWatch::read() {
    events_ = 0;
    auto now = read_interfaces();
    if (!now || *now == known_) return;
    known_ = std::move(*now);
    on_change_(known_);
}

}  // namespace drover::io
