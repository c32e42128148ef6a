#include "io/address_template/attributes.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "io/os/socket.hpp"

namespace drover::io {
namespace {

using Blocks = std::vector<const char*>;

bool is_in(const Blocks& blocks, const Ip& ip) {
    return std::ranges::any_of(
        blocks, [&](const char* block) { return IpNetwork::parse(block)->contains(ip); });
}

const std::map<std::string, Blocks, std::less<>>& rfcs() {
    static const std::map<std::string, Blocks, std::less<>> known{
        {"919", {"255.255.255.255/32"}},
        {"1112", {"224.0.0.0/4"}},
        {"1122", {"0.0.0.0/8", "127.0.0.0/8"}},
        {"1918", {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"}},
        {"2544", {"198.18.0.0/15"}},
        {"2765", {"::ffff:0:0/96"}},
        {"2928", {"2001::/16"}},
        {"3056", {"2002::/16"}},
        {"3068", {"192.88.99.0/24", "2002:c058:6301::/120"}},
        {"3171", {"224.0.0.0/4"}},
        {"3330",
         {"0.0.0.0/8", "10.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12",
          "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "224.0.0.0/4",
          "240.0.0.0/4"}},
        {"3849", {"2001:db8::/32"}},
        {"3927", {"169.254.0.0/16"}},
        {"4038", {"::ffff:0:0/96"}},
        {"4193", {"fc00::/7"}},
        {"4291", {"::/96", "::ffff:0:0/96", "fe80::/10", "fec0::/10", "ff00::/8"}},
        {"4380", {"2001::/32"}},
        {"4773", {"2001::/23"}},
        {"4843", {"2001:10::/28"}},
        {"5180", {"2001:2::/48"}},
        {"5735", {"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "198.18.0.0/15"}},
        {"5737", {"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24"}},
        {"6052", {"64:ff9b::/96"}},
        {"6333", {"192.0.0.0/29"}},
        {"6598", {"100.64.0.0/10"}},
        {"6666", {"100::/64"}},
        {"6890",
         {"0.0.0.0/8",     "10.0.0.0/8",      "100.64.0.0/10",  "127.0.0.0/8",    "169.254.0.0/16",
          "172.16.0.0/12", "192.0.0.0/24",    "192.0.2.0/24",   "192.88.99.0/24", "192.168.0.0/16",
          "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",    "::/127",
          "64:ff9b::/96",  "::ffff:0:0/96",   "100::/64",       "2001::/23",      "2001:db8::/32",
          "2002::/16",     "fc00::/7",        "fe80::/10"}},
        {"7335", {"192.0.0.0/29"}}};
    return known;
}

std::string decimal(Wide number) {
    std::string text;
    do {
        text.insert(text.begin(), static_cast<char>('0' + static_cast<int>(number % 10)));
        number /= 10;
    } while (number != 0);
    return text;
}

std::string digits(const Ip& ip, unsigned bits_each) {
    std::string text;
    for (std::size_t i = 0; i < ip.size(); ++i) {
        for (unsigned left = 8; left > 0; left -= bits_each) {
            const unsigned digit = ip.bytes[i] >> (left - bits_each) & ((1U << bits_each) - 1);
            text += "0123456789abcdef"[digit];
        }
    }
    return text;
}

std::string octets(const Ip& ip) {
    std::string text;
    for (std::size_t i = 0; i < ip.size(); ++i)
        text += (i == 0 ? "" : " ") + std::to_string(ip.bytes[i]);
    return text;
}

std::string size_of(const IpNetwork& network) {
    const int free = network.base.bits() - network.length;
    return free == 128 ? "340282366920938463463374607431768211456" : decimal(Wide{1} << free);
}

// Returns the first or last address of the network, excluding the network and broadcast addresses
// if it has them.
Ip usable(const IpNetwork& network, bool first) {
    const Ip end = first ? network.first() : network.last();
    if (network.base.v6 || network.length >= 31) return end;
    return ip_of(first ? number_of(end) + 1 : number_of(end) - 1, false);
}

std::string device_flags(unsigned flags) {
    std::string text;
    for (const auto& [flag, name] :
         {std::pair{os::interface_up, "up"}, std::pair{os::interface_broadcast, "broadcast"},
          std::pair{os::interface_loopback, "loopback"},
          std::pair{os::interface_point_to_point, "pointtopoint"},
          std::pair{os::interface_multicast, "multicast"},
          std::pair{os::interface_running, "running"}}) {
        if ((flags & static_cast<unsigned>(flag)) != 0)
            text += (text.empty() ? "" : "|") + std::string{name};
    }
    return text;
}

}  // namespace

Wide number_of(const Ip& ip) {
    Wide number = 0;
    for (std::size_t i = 0; i < ip.size(); ++i) number = number << 8 | ip.bytes[i];
    return number;
}

Ip ip_of(Wide number, bool v6) {
    Ip ip{v6, {}};
    for (std::size_t i = ip.size(); i > 0; --i, number >>= 8)
        ip.bytes[i - 1] = static_cast<std::uint8_t>(number & 0xff);
    return ip;
}

std::optional<bool> is_of_rfc(const Ip& ip, const std::string& rfc) {
    const auto found = rfcs().find(rfc);
    if (found == rfcs().end()) return std::nullopt;
    return is_in(found->second, ip);
}

bool is_forwardable(const Ip& ip) {
    static const Blocks unforwardable{
        "0.0.0.0/8",       "127.0.0.0/8",    "169.254.0.0/16", "192.0.0.0/24", "192.0.2.0/24",
        "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",    "::/127",       "::ffff:0:0/96",
        "2001:db8::/32",   "2001:10::/28",   "fe80::/10"};
    return !is_in(unforwardable, ip);
}

std::optional<std::string> attribute_of(const InterfaceAddress& address, const std::string& name) {
    using Read = std::function<std::string(const InterfaceAddress&, const IpNetwork&)>;
    static const std::map<std::string, Read> known{
        {"name", [](const auto& one, const auto&) { return one.device; }},
        {"flags", [](const auto& one, const auto&) { return device_flags(one.flags); }},
        {"type", [](const auto& one, const auto&) { return one.ip.v6 ? "IPv6" : "IPv4"; }},
        {"address", [](const auto& one, const auto&) { return one.ip.text(); }},
        {"host", [](const auto& one, const auto&) { return one.ip.text(); }},
        {"string",
         [](const auto& one, const auto& network) {
             return network.length == one.ip.bits() ? one.ip.text() : network.text();
         }},
        {"port", [](const auto&, const auto&) { return "0"; }},
        {"network", [](const auto&, const auto& network) { return network.first().text(); }},
        {"netmask",
         [](const auto& one, const auto& network) {
             Ip all{one.ip.v6, {}};
             all.bytes.fill(0xff);
             return IpNetwork{all, network.length}.first().text();
         }},
        {"mask_bits",
         [](const auto&, const auto& network) { return std::to_string(network.length); }},
        {"size", [](const auto&, const auto& network) { return size_of(network); }},
        {"first_usable",
         [](const auto&, const auto& network) { return usable(network, true).text(); }},
        {"last_usable",
         [](const auto&, const auto& network) { return usable(network, false).text(); }},
        {"broadcast",
         [](const auto& one, const auto& network) {
             return one.ip.v6 ? std::string{} : network.last().text();
         }},
        {"binary", [](const auto& one, const auto&) { return digits(one.ip, 1); }},
        {"hex", [](const auto& one, const auto&) { return digits(one.ip, 4); }},
        {"octets", [](const auto& one, const auto&) { return octets(one.ip); }},
        {"uint32",
         [](const auto& one, const auto&) {
             return one.ip.v6 ? std::string{} : decimal(number_of(one.ip));
         }},
        {"uint128",
         [](const auto& one, const auto&) {
             return one.ip.v6 ? decimal(number_of(one.ip)) : std::string{};
         }},
    };
    const auto found = known.find(name);
    if (found == known.end()) return std::nullopt;
    return found->second(address, IpNetwork{address.ip, address.prefix_length});
}

std::optional<bool> has_flag(const InterfaceAddress& address, const std::string& flag) {
    const Ip& ip = address.ip;
    const auto device = [&](int one) { return (address.flags & static_cast<unsigned>(one)) != 0; };
    const bool multicast = ip.v6 ? ip.bytes[0] == 0xff : (ip.bytes[0] & 0xf0U) == 0xe0;
    const auto scope = [&](unsigned wanted) {
        return ip.v6 && ip.bytes[0] == 0xff && (ip.bytes[1] & 0x0fU) == wanted;
    };
    const bool broadcast = !ip.v6 && number_of(ip) == 0xffffffff;
    if (flag == "up") return device(os::interface_up);
    if (flag == "down") return !device(os::interface_up);
    if (flag == "broadcast") return device(os::interface_broadcast);
    if (flag == "loopback") return device(os::interface_loopback);
    if (flag == "point-to-point" || flag == "pointtopoint")
        return device(os::interface_point_to_point);
    if (flag == "multicast") return device(os::interface_multicast);
    if (flag == "forwardable") return is_forwardable(ip);
    if (flag == "global unicast")
        return !(ip.is_unspecified() || ip.is_loopback() || ip.is_link_local() || multicast ||
                 broadcast);
    if (flag == "interface-local multicast") return scope(1);
    if (flag == "link-local multicast")
        return scope(2) || (!ip.v6 && ip.bytes[0] == 224 && ip.bytes[1] == 0 && ip.bytes[2] == 0);
    if (flag == "link-local unicast") return ip.is_link_local();
    if (flag == "unspecified") return ip.is_unspecified();
    return std::nullopt;
}

}  // namespace drover::io
