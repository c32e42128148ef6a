#include "io/net/interface_watch.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

namespace drover::io {
namespace {

constexpr int quiet_ms = 100;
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
    const int end = ::eventfd(0, EFD_CLOEXEC);
    if (notices < 0 || end < 0 ||
        ::bind(notices, reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) {
        const std::string reason = std::generic_category().message(errno);
        if (notices >= 0) ::close(notices);
        if (end >= 0) ::close(end);
        return fail(Errc::internal, "cannot watch the addresses of this machine: " + reason);
    }
    std::unique_ptr<InterfaceWatch> watch{
        new InterfaceWatch{std::move(known), std::move(on_change), notices, end}};
    watch->thread_ = std::thread{[raw = watch.get()] { raw->run(); }};
    return watch;
}

InterfaceWatch::~InterfaceWatch() {
    ::eventfd_write(end_, 1);
    thread_.join();
    ::close(netlink_fd_);
    ::close(end_);
}

// Waits for change events and then for a pause in them. Returns false on shutdown.
bool InterfaceWatch::wait_for_quiet() const {
    std::array<char, 8192> notice{};
    int timeout = -1;
    for (int seen = 0; seen < events_max;) {
        std::array<pollfd, 2> both{pollfd{netlink_fd_, POLLIN, 0}, pollfd{end_, POLLIN, 0}};
        const int ready = ::poll(both.data(), both.size(), timeout);
        if (both[1].revents != 0) return false;
        if (ready == 0) return true;
        // Discard the events. Lost events do not matter either, since all interfaces are re-read.
        while (::recv(netlink_fd_, notice.data(), notice.size(), 0) > 0 || errno == ENOBUFS)
            errno = 0;
        timeout = quiet_ms;
        ++seen;
    }
    return true;
}

void InterfaceWatch::run() {
    // Read once before waiting: a change before the netlink socket was opened produces no event.
    do {
        auto now = read_interfaces();
        if (!now || *now == known_) continue;
        known_ = std::move(*now);
        on_change_(known_);
    } while (wait_for_quiet());
}

}  // namespace drover::io
