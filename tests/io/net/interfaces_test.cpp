#include "io/net/interfaces.hpp"

#include <gtest/gtest.h>
#include <net/if.h>

namespace drover::io {
namespace {

constexpr unsigned up = IFF_UP | IFF_RUNNING;

InterfaceAddress address(const char* device, const char* ip, unsigned flags = up,
                         bool passing = false) {
    return {device, flags, *Ip::parse(ip), 24, passing};
}

const InterfaceAddress loopback = address("lo", "127.0.0.1", up | IFF_LOOPBACK);

struct Row {
    const char* name;
    Interfaces interfaces;
    Families families;
    std::string chosen;  // followed by the other candidates, separated by spaces
};

std::string text_of(const std::optional<ChosenAddress>& chosen) {
    if (!chosen) return "none";
    std::string text = chosen->ip.text();
    for (const auto& other : chosen->others) text += " " + other.text();
    return text;
}

TEST(ChooseAddress, takes_the_one_that_others_can_reach) {
    const std::vector<Row> rows{
        {"the device with the default route",
         {{loopback, address("br0", "172.17.0.1"), address("eth0", "10.0.0.1")},
          {{"eth0", false, 100, {}}}},
         Families::both,
         "10.0.0.1"},
        {"the route with the lowest metric comes first",
         {{address("eth0", "10.0.0.1"), address("wlan0", "10.9.0.1")},
          {{"wlan0", false, 10, {}}, {"eth0", false, 600, {}}}},
         Families::both,
         "10.9.0.1"},
        {"the source that the route names",
         {{address("eth0", "10.0.0.1"), address("eth0", "10.0.0.2")},
          {{"eth0", false, 0, Ip::parse("10.0.0.2")}}},
         Families::both,
         "10.0.0.2"},
        {"IPv4 before IPv6",
         {{address("eth0", "fd00::1"), address("eth0", "10.0.0.1")},
          {{"eth0", false, 0, {}}, {"eth0", true, 0, {}}}},
         Families::both,
         "10.0.0.1"},
        {"IPv6 where there is only that, and no link-local one",
         {{loopback, address("eth0", "fe80::1"), address("eth0", "fd00::1")},
          {{"eth0", true, 1024, {}}}},
         Families::both,
         "fd00::1"},
        {"a lasting IPv6 address before a temporary one",
         {{address("eth0", "2001:db8::77", up, true), address("eth0", "2001:db8::1")},
          {{"eth0", true, 1024, {}}}},
         Families::both,
         "2001:db8::1"},
        {"IPv6 first for who listens there",
         {{address("eth0", "10.0.0.1"), address("eth0", "fd00::1")},
          {{"eth0", false, 0, {}}, {"eth0", true, 1024, {}}}},
         Families::ipv6_first,
         "fd00::1"},
        {"nothing but IPv4 for who listens only there",
         {{address("eth0", "fd00::1"), address("eth1", "10.0.0.1")}, {{"eth0", true, 1024, {}}}},
         Families::ipv4,
         "10.0.0.1"},
        {"without a default route the first, and the others are told",
         {{loopback, address("eth0", "10.0.0.1"), address("eth0", "fe80::1"),
           address("eth1", "10.1.0.1"), address("eth1", "fd00::1")},
          {}},
         Families::both,
         "10.0.0.1 10.1.0.1 fd00::1"},
        {"a device without a cable comes last",
         {{address("br0", "172.17.0.1", IFF_UP), address("eth0", "10.0.0.1")}, {}},
         Families::both,
         "10.0.0.1 172.17.0.1"},
        {"no device that is down",
         {{address("eth0", "10.0.0.1", 0), address("eth1", "10.1.0.1")}, {}},
         Families::both,
         "10.1.0.1"},
        {"a link-local IPv4 address rather than none",
         {{loopback, address("eth0", "169.254.3.4"), address("eth0", "fe80::1")}, {}},
         Families::both,
         "169.254.3.4"},
        {"none of a machine by itself", {{loopback}, {}}, Families::both, "none"},
    };
    for (const auto& row : rows)
        EXPECT_EQ(text_of(choose_address(row.interfaces, row.families)), row.chosen) << row.name;
}

TEST(Settled, waits_for_the_next_address_of_the_same_device) {
    const Interfaces before{{address("eth0", "10.0.0.1"), address("br0", "172.17.0.1")},
                            {{"eth0", false, 0, {}}}};
    EXPECT_FALSE(settled(before, {{loopback}, {}}));
    EXPECT_FALSE(settled(before, {{loopback, address("br0", "172.17.0.1")}, {}}));
    const Interfaces next{{address("br0", "172.17.0.1"), address("eth0", "10.0.0.2")}, {}};
    const auto now = settled(before, next);
    ASSERT_TRUE(now);
    EXPECT_EQ(text_of(choose_address(*now, Families::both)), "10.0.0.2");
    const Interfaces without{{address("eth0", "10.0.0.1")}, {}};
    EXPECT_EQ(settled(without, next), next);
}

TEST(ReadInterfaces, finds_the_loopback) {
    const auto found = read_interfaces();
    ASSERT_TRUE(found) << found.error().message;
    bool seen = false;
    for (const auto& one : found->addresses) {
        if (one.ip.text() != "127.0.0.1") continue;
        seen = true;
        EXPECT_EQ(one.device, "lo");
        EXPECT_EQ(one.prefix_length, 8);
        EXPECT_NE(one.flags & IFF_LOOPBACK, 0U);
    }
    EXPECT_TRUE(seen);
}

}  // namespace
}  // namespace drover::io
