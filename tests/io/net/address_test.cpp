#include "io/net/address.hpp"

#include <gtest/gtest.h>

#include "io/net/ip.hpp"

namespace drover::io {
namespace {

std::string complete(const std::string& text) {
    const auto done = complete_address(text, 4647);
    return done ? *done : "refused";
}

TEST(Address, GetsTheDefaultPortWhereNoneIsWritten) {
    EXPECT_EQ(complete("10.0.0.1"), "10.0.0.1:4647");
    EXPECT_EQ(complete("10.0.0.1:5000"), "10.0.0.1:5000");
    EXPECT_EQ(complete("s1.example"), "s1.example:4647");
    EXPECT_EQ(complete("s1.example:5000"), "s1.example:5000");
    EXPECT_EQ(complete("fd00::1"), "[fd00::1]:4647");
    EXPECT_EQ(complete("[fd00::1]"), "[fd00::1]:4647");
    EXPECT_EQ(complete("[fd00::1]:5000"), "[fd00::1]:5000");
}

TEST(Address, RejectsMalformedAddresses) {
    for (const char* text : {"", "10.0.0.1:", "10.0.0.1:70000", "fd00::1::", "[fd00::1", "a b",
                             "http://10.0.0.1:4646", ":4647", "[]:4647"}) {
        EXPECT_EQ(complete(text), "refused") << text;
    }
}

TEST(Address, ErrorsSayWhatToWrite) {
    EXPECT_EQ(complete_address("10.0.0.1:x", 1).error().message,
              "address \"10.0.0.1:x\": write host, host:port, an IPv6 address, or "
              "[IPv6 address]:port");
}

TEST(Ip, NetworksContainWhatTheirPrefixSays) {
    const auto network = IpNetwork::parse("10.1.2.3/12");
    ASSERT_TRUE(network);
    EXPECT_EQ(network->first().text(), "10.0.0.0");
    EXPECT_EQ(network->last().text(), "10.15.255.255");
    EXPECT_TRUE(network->contains(*Ip::parse("10.15.0.1")));
    EXPECT_FALSE(network->contains(*Ip::parse("10.16.0.1")));
    EXPECT_FALSE(network->contains(*Ip::parse("fd00::1")));
    EXPECT_TRUE(IpNetwork::parse("fd00::/8")->contains(*Ip::parse("fdff::1")));
    EXPECT_TRUE(IpNetwork::parse("0.0.0.0/0")->contains(*Ip::parse("255.0.0.1")));
    EXPECT_FALSE(IpNetwork::parse("10.0.0.0/33"));
    EXPECT_FALSE(IpNetwork::parse("10.0.0.0/"));
}

TEST(Ip, DetectsLoopbackAndLinkLocal) {
    EXPECT_TRUE(Ip::parse("127.8.0.1")->is_loopback());
    EXPECT_TRUE(Ip::parse("::1")->is_loopback());
    EXPECT_FALSE(Ip::parse("::")->is_loopback());
    EXPECT_TRUE(Ip::parse("169.254.1.1")->is_link_local());
    EXPECT_TRUE(Ip::parse("fe80::1")->is_link_local());
    EXPECT_FALSE(Ip::parse("fd00::1")->is_link_local());
}

}  // namespace
}  // namespace drover::io
