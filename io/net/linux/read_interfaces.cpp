// Reads interfaces through netlink, because /proc shows neither a route's preferred source address
// nor all of its next hops.
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <functional>
#include <map>
#include <system_error>
#include <tuple>

#include "io/net/interfaces.hpp"
#include "io/os/files/posix.hpp"

namespace drover::io {
namespace {

using Attributes = std::map<unsigned, std::string>;

Attributes attributes_of(const rtattr* first, std::size_t bytes) {
    Attributes found;
    auto left = static_cast<int>(bytes);
    for (const rtattr* one = first; RTA_OK(one, left); one = RTA_NEXT(one, left)) {
        found[one->rta_type & NLA_TYPE_MASK] = {static_cast<const char*>(RTA_DATA(one)),
                                                RTA_PAYLOAD(one)};
    }
    return found;
}

std::uint32_t number_in(const Attributes& attributes, unsigned key) {
    std::uint32_t number = 0;
    const auto found = attributes.find(key);
    if (found != attributes.end() && found->second.size() >= sizeof number)
        std::memcpy(&number, found->second.data(), sizeof number);
    return number;
}

std::optional<Ip> ip_in(const Attributes& attributes, unsigned key, unsigned char family) {
    Ip ip{family == AF_INET6, {}};
    const auto found = attributes.find(key);
    if (found == attributes.end() || found->second.size() != ip.size()) return std::nullopt;
    std::memcpy(ip.bytes.data(), found->second.data(), ip.size());
    return ip;
}

tl::unexpected<Error> list_error(const char* what, int error) {
    return fail(Errc::internal,
                std::string{"cannot list "} + what + ": " + std::generic_category().message(error));
}

// Dumps all netlink objects of one kind. `Body` is the fixed header of their messages.
template <class Body>
Result<void> list(const drivers::UniqueFd& socket, std::uint16_t request, const char* what,
                  const std::function<void(const Body&, const Attributes&)>& each) {
    struct {
        nlmsghdr header;
        Body body;
    } dump_request{};
    dump_request.header.nlmsg_len = NLMSG_LENGTH(sizeof(Body));
    dump_request.header.nlmsg_type = request;
    dump_request.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    if (::send(socket.get(), &dump_request, dump_request.header.nlmsg_len, 0) < 0)
        return list_error(what, errno);
    alignas(nlmsghdr) std::array<char, 65536> buffer{};
    while (true) {
        const ssize_t got = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return list_error(what, got < 0 ? errno : EPIPE);
        auto left = static_cast<unsigned>(got);
        const auto* one = reinterpret_cast<const nlmsghdr*>(buffer.data());
        for (; NLMSG_OK(one, left); one = NLMSG_NEXT(one, left)) {
            if (one->nlmsg_type == NLMSG_DONE) return {};
            if (one->nlmsg_type == NLMSG_ERROR)
                return list_error(what, -static_cast<const nlmsgerr*>(NLMSG_DATA(one))->error);
            const auto* body = static_cast<const Body*>(NLMSG_DATA(one));
            const std::size_t head = NLMSG_ALIGN(sizeof(Body));
            const auto* first =
                reinterpret_cast<const rtattr*>(reinterpret_cast<const char*>(body) + head);
            each(*body, attributes_of(first, one->nlmsg_len - NLMSG_HDRLEN - head));
        }
    }
}

struct Device {
    std::string name;
    unsigned flags{};
};
using Devices = std::map<std::uint32_t, Device>;

std::optional<InterfaceAddress> address_of(const ifaddrmsg& body, const Attributes& attributes,
                                           const Devices& devices) {
    const auto device = devices.find(body.ifa_index);
    // On a point-to-point link, IFA_ADDRESS is the peer's address, so prefer IFA_LOCAL.
    auto ip = ip_in(attributes, IFA_LOCAL, body.ifa_family);
    if (!ip) ip = ip_in(attributes, IFA_ADDRESS, body.ifa_family);
    if (!ip || device == devices.end()) return std::nullopt;
    const std::uint32_t flags = number_in(attributes, IFA_FLAGS) | body.ifa_flags;
    // The IFA_F_TEMPORARY bit means "secondary address" for IPv4, so it counts only for IPv6.
    const std::uint32_t passing =
        IFA_F_DEPRECATED | IFA_F_TENTATIVE | IFA_F_DADFAILED | (ip->v6 ? IFA_F_TEMPORARY : 0U);
    return InterfaceAddress{device->second.name, device->second.flags, *ip, body.ifa_prefixlen,
                            (flags & passing) != 0};
}

std::optional<DefaultRoute> route_of(const rtmsg& body, const Attributes& attributes,
                                     const Devices& devices) {
    if (body.rtm_dst_len != 0 || body.rtm_type != RTN_UNICAST || body.rtm_table != RT_TABLE_MAIN)
        return std::nullopt;
    std::uint32_t index = number_in(attributes, RTA_OIF);
    // For a multipath route, use the device of the first next hop.
    const auto hops = attributes.find(RTA_MULTIPATH);
    if (index == 0 && hops != attributes.end() && hops->second.size() >= sizeof(rtnexthop)) {
        rtnexthop hop{};
        std::memcpy(&hop, hops->second.data(), sizeof hop);
        index = static_cast<std::uint32_t>(hop.rtnh_ifindex);
    }
    const auto device = devices.find(index);
    if (device == devices.end()) return std::nullopt;
    return DefaultRoute{device->second.name, body.rtm_family == AF_INET6,
                        number_in(attributes, RTA_PRIORITY),
                        ip_in(attributes, RTA_PREFSRC, body.rtm_family)};
}

}  // namespace

Result<Interfaces> read_interfaces() {
    const drivers::UniqueFd socket{::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE)};
    if (!socket.valid()) return list_error("network interfaces", errno);
    Devices devices;
    Interfaces found;
    auto listed = list<ifinfomsg>(socket, RTM_GETLINK, "network interfaces",
                                  [&](const ifinfomsg& body, const Attributes& attributes) {
                                      const auto name = attributes.find(IFLA_IFNAME);
                                      if (name == attributes.end()) return;
                                      devices[static_cast<std::uint32_t>(body.ifi_index)] = {
                                          name->second.c_str(), body.ifi_flags};
                                  });
    std::vector<std::pair<std::uint32_t, InterfaceAddress>> numbered;
    if (listed) {
        listed = list<ifaddrmsg>(socket, RTM_GETADDR, "addresses",
                                 [&](const ifaddrmsg& body, const Attributes& attributes) {
                                     if (auto one = address_of(body, attributes, devices))
                                         numbered.emplace_back(body.ifa_index, std::move(*one));
                                 });
    }
    if (listed) {
        listed = list<rtmsg>(socket, RTM_GETROUTE, "routes",
                             [&](const rtmsg& body, const Attributes& attributes) {
                                 if (auto one = route_of(body, attributes, devices))
                                     found.default_routes.push_back(std::move(*one));
                             });
    }
    if (!listed) return tl::unexpected{listed.error()};
    std::stable_sort(numbered.begin(), numbered.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    for (auto& [number, address] : numbered) found.addresses.push_back(std::move(address));
    std::stable_sort(found.default_routes.begin(), found.default_routes.end(),
                     [](const DefaultRoute& a, const DefaultRoute& b) {
                         return std::tie(a.v6, a.metric) < std::tie(b.v6, b.metric);
                     });
    return found;
}

}  // namespace drover::io
