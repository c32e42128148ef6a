#include "io/address_template/template.hpp"

#include <gtest/gtest.h>
#include <net/if.h>

namespace drover::io {
namespace {

Interfaces machine() {
    Interfaces found;
    const auto add = [&](const char* device, const char* ip, int length, unsigned flags = IFF_UP) {
        found.addresses.push_back({device, flags, *Ip::parse(ip), length, false});
    };
    add("lo", "127.0.0.1", 8, IFF_UP | IFF_LOOPBACK);
    add("lo", "::1", 128, IFF_UP | IFF_LOOPBACK);
    add("docker0", "172.17.0.1", 16);
    add("eth0", "10.0.0.7", 24);
    add("eth0", "fd00::7", 64);
    add("eth0", "fe80::7", 64);
    add("eth1", "8.8.4.4", 29);
    add("eth2", "10.9.0.7", 24, 0);
    found.default_routes.push_back({"eth0", false, 0, {}});
    return found;
}

std::string expand(const std::string& text) {
    const auto expanded = expand_template(text, machine());
    return expanded ? *expanded : "refused: " + expanded.error().message;
}

TEST(InterfaceTemplate, expands_the_common_functions) {
    EXPECT_EQ(expand("{{ GetPrivateIP }}"), "10.0.0.7");
    EXPECT_EQ(expand("{{GetPublicIP}}"), "8.8.4.4");
    EXPECT_EQ(expand("{{ GetPrivateIPs }}"), "10.0.0.7 fd00::7 172.17.0.1");
    EXPECT_EQ(expand("{{ GetInterfaceIP \"eth1\" }}"), "8.8.4.4");
    EXPECT_EQ(expand("{{ GetInterfaceIPs `^eth[01]$` }}"), "10.0.0.7 fd00::7 8.8.4.4 fe80::7");
    EXPECT_EQ(expand("{{ GetInterfaceIP \"wlan0\" }}"), "");
    EXPECT_EQ(expand("{{ GetDefaultInterfaces | include \"type\" \"IPv4\" | attr \"address\" }}"),
              "10.0.0.7");
}

TEST(InterfaceTemplate, leaves_the_text_around_it) {
    EXPECT_EQ(expand("10.0.0.1:4647"), "10.0.0.1:4647");
    EXPECT_EQ(expand("{{ GetPrivateIP }}:5000"), "10.0.0.7:5000");
    EXPECT_EQ(expand("a {{- GetPrivateIP -}} b"), "a10.0.0.7b");
}

TEST(InterfaceTemplate, chooses_by_every_selector) {
    const auto names = [](const std::string& filter) {
        return expand("{{ GetAllInterfaces | " + filter + " | join \"address\" \" \" }}");
    };
    EXPECT_EQ(names("include \"name\" \"^eth\" | exclude \"type\" \"IPv6\""),
              "10.0.0.7 8.8.4.4 10.9.0.7");
    EXPECT_EQ(names("include \"network\" \"10.0.0.0/8|172.16.0.0/12\""),
              "172.17.0.1 10.0.0.7 10.9.0.7");
    EXPECT_EQ(names("include \"rfc\" \"1918|4193\" | exclude \"flags\" \"down\""),
              "172.17.0.1 10.0.0.7 fd00::7");
    EXPECT_EQ(names("include \"flags\" \"up|forwardable\""), "172.17.0.1 10.0.0.7 fd00::7 8.8.4.4");
    EXPECT_EQ(names("include \"flags\" \"link-local unicast\""), "fe80::7");
    EXPECT_EQ(names("include \"address\" \"^8\\\\.\""), "8.8.4.4");
    EXPECT_EQ(names("include \"size\" \"29\""), "8.8.4.4");
    EXPECT_EQ(names("exclude \"port\" \"0\""), "");
}

TEST(InterfaceTemplate, sorts_and_cuts) {
    const auto sorted = [](const std::string& rest) {
        return expand("{{ GetAllInterfaces | include \"type\" \"IPv4\" | " + rest + " }}");
    };
    EXPECT_EQ(sorted("sort \"-address\" | join \"name\" \",\""), "docker0,lo,eth2,eth0,eth1");
    EXPECT_EQ(sorted("sort \"default,size\" | join \"name\" \",\""), "eth0,lo,docker0,eth2,eth1");
    EXPECT_EQ(sorted("sort \"-size,name\" | limit 2 | join \"name\" \",\""), "eth1,eth0");
    EXPECT_EQ(sorted("offset \"-2\" | join \"name\" \",\""), "eth1,eth2");
    EXPECT_EQ(sorted("offset 1 | limit 1 | attr \"name\""), "docker0");
    EXPECT_EQ(expand("{{ GetAllInterfaces | unique \"name\" | join \"name\" \" \" }}"),
              "lo docker0 eth0 eth1 eth2");
}

TEST(InterfaceTemplate, supports_every_attribute) {
    const auto of = [](const std::string& device, const std::string& attribute) {
        return expand("{{ GetAllInterfaces | include \"name\" \"" + device + "\" | attr \"" +
                      attribute + "\" }}");
    };
    EXPECT_EQ(of("eth1", "network"), "8.8.4.0");
    EXPECT_EQ(of("eth1", "netmask"), "255.255.255.248");
    EXPECT_EQ(of("eth1", "first_usable"), "8.8.4.1");
    EXPECT_EQ(of("eth1", "last_usable"), "8.8.4.6");
    EXPECT_EQ(of("eth1", "broadcast"), "8.8.4.7");
    EXPECT_EQ(of("eth1", "string"), "8.8.4.4/29");
    EXPECT_EQ(of("eth1", "uint32"), "134743044");
    EXPECT_EQ(of("eth1", "hex"), "08080404");
    EXPECT_EQ(of("eth1", "binary"), "00001000000010000000010000000100");
    EXPECT_EQ(of("eth1", "octets"), "8 8 4 4");
    EXPECT_EQ(expand("{{ GetAllInterfaces | include \"address\" \"fd00\" | attr \"uint128\" }}"),
              "336294682933583715844663186250927177735");
}

TEST(InterfaceTemplate, calculates_with_addresses) {
    const auto math = [](const std::string& what, const std::string& by) {
        return expand("{{ GetInterfaceIPs \"none\" }}{{ GetPrivateInterfaces | math \"" + what +
                      "\" \"" + by + "\" | attr \"address\" }}");
    };
    EXPECT_EQ(math("address", "+256"), "10.0.1.7");
    EXPECT_EQ(math("address", "-8"), "9.255.255.255");
    EXPECT_EQ(math("network", "+2"), "10.0.0.2");
    EXPECT_EQ(math("network", "-1"), "10.0.0.255");
    EXPECT_EQ(math("mask", "16"), "10.0.0.0");
}

TEST(InterfaceTemplate, errors_list_the_valid_values) {
    const auto names = [](const std::string& text, const std::string& remedy) {
        const std::string told = expand(text);
        EXPECT_TRUE(told.starts_with("refused: ")) << told;
        EXPECT_TRUE(told.contains(remedy)) << told;
    };
    names("{{ GetPrivatIP }}", "GetPrivateIP");
    names("{{ GetAllInterfaces }}", "attr \"address\"");
    names("{{ GetAllInterfaces | attr \"adress\" }}", "address, name");
    names("{{ GetAllInterfaces | include \"flags\" \"upp\" | attr \"name\" }}", "up, down");
    names("{{ GetAllInterfaces | include \"rfc\" \"1\" | attr \"name\" }}", "1918");
    names("{{ GetAllInterfaces | include \"kind\" \"x\" | attr \"name\" }}", "network");
    names("{{ GetAllInterfaces | include \"name\" \"(\" | attr \"name\" }}", "missing )");
    names("{{ GetAllInterfaces | sort \"age\" | attr \"name\" }}", "default");
    names("{{ GetAllInterfaces | limit \"few\" | attr \"name\" }}", "whole number");
    names("{{ " + std::string(1'000'000, '(') + " }}", "nested more than");
    names("{{ GetInterfaceIP }}", "takes 1 argument");
    names("{{ attr \"address\" }}", "list of interfaces");
    names("{{ GetPrivateIP | attr \"address\" }}", "needs a list");
    names("{{ GetPrivateIP", "has no }}");
    names("{{ GetInterfaceIP \"eth0 }}", "missing");
    names("{{ }}", "not expected");
    names("{{ GetPrivateIP ; }}", "not expected");
}

}  // namespace
}  // namespace drover::io
