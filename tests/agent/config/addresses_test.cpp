#include "agent/config/addresses.hpp"

#include <gtest/gtest.h>
#include <net/if.h>

namespace drover::agent {
namespace {

io::Interfaces machine(bool with_route = true) {
    io::Interfaces found;
    const auto add = [&](const char* device, const char* ip) {
        found.addresses.push_back({device, IFF_UP | IFF_RUNNING, *io::Ip::parse(ip), 24, false});
    };
    add("lo", "127.0.0.1");
    add("eth0", "10.0.0.7");
    add("eth0", "fd00::7");
    add("eth1", "10.1.0.7");
    if (with_route) found.default_routes.push_back({"eth0", false, 0, {}});
    return found;
}

Config server() {
    Config config;
    config.server.enabled = true;
    return config;
}

Addressing found(const Config& config, const io::Interfaces& interfaces = machine(),
                 bool has_ipv6 = true) {
    const auto addresses = find_addresses(config, interfaces, has_ipv6);
    EXPECT_TRUE(addresses) << addresses.error().message;
    return addresses ? *addresses : Addressing{};
}

TEST(Addressing, binds_the_wildcard_and_advertises_the_default_route_address) {
    const Addressing addresses = found(server());
    EXPECT_EQ(addresses.http.listen.front(), "[::]:4646");
    EXPECT_EQ(addresses.rpc.listen.front(), "[::]:4647");
    EXPECT_EQ(addresses.http.advertised, "10.0.0.7:4646");
    EXPECT_EQ(addresses.rpc.advertised, "10.0.0.7:4647");
    EXPECT_EQ(addresses.serf.advertised, "10.0.0.7:4648");
    EXPECT_TRUE(addresses.warnings.empty());
}

TEST(Addressing, listens_on_ipv4_if_the_kernel_has_no_ipv6) {
    EXPECT_EQ(found(server(), machine(), false).rpc.listen.front(), "0.0.0.0:4647");
}

TEST(Addressing, advertises_the_address_family_of_bind_addr) {
    Config config = server();
    config.bind_addr = "0.0.0.0";
    EXPECT_EQ(found(config).rpc.listen.front(), "0.0.0.0:4647");
    EXPECT_EQ(found(config).rpc.advertised, "10.0.0.7:4647");
    for (const char* any : {"::", "[::]"}) {
        config.bind_addr = any;
        EXPECT_EQ(found(config).rpc.listen.front(), "[::]:4647");
        EXPECT_EQ(found(config).rpc.advertised, "[fd00::7]:4647");
    }
}

TEST(Addressing, uses_the_advertise_block) {
    Config config = server();
    config.advertise = {"192.0.2.1", "fd00::9", "s1.example:5000"};
    const Addressing addresses = found(config);
    EXPECT_EQ(addresses.http.advertised, "192.0.2.1:4646");
    EXPECT_EQ(addresses.rpc.advertised, "[fd00::9]:4647");
    EXPECT_EQ(addresses.serf.advertised, "s1.example:5000");
}

TEST(Addressing, advertises_the_bind_address) {
    Config config = server();
    config.bind_addr = "10.1.0.7";
    config.addresses.http = "127.0.0.1";
    EXPECT_EQ(found(config).rpc.advertised, "10.1.0.7:4647");
    EXPECT_EQ(found(config).http.advertised, "127.0.0.1:4646");
}

TEST(Addressing, warns_once_of_the_other_addresses_without_a_default_route) {
    const Addressing addresses = found(server(), machine(false));
    EXPECT_EQ(addresses.rpc.advertised, "10.0.0.7:4647");
    ASSERT_EQ(addresses.warnings.size(), 1U);
    EXPECT_TRUE(addresses.warnings[0].contains("it also has 10.1.0.7, fd00::7"))
        << addresses.warnings[0];
}

TEST(Addressing, warns_where_only_this_machine_can_reach_a_server) {
    Config config = server();
    config.bind_addr = "127.0.0.1";
    ASSERT_EQ(found(config).warnings.size(), 1U);
    EXPECT_TRUE(found(config).warnings[0].contains("127.0.0.1:4647"));
    config.dev_mode = true;
    EXPECT_TRUE(found(config).warnings.empty());
}

TEST(Addressing, expands_address_templates) {
    Config config = server();
    config.bind_addr = "{{ GetInterfaceIP \"eth1\" }}";
    config.addresses.http = "127.0.0.1 {{ GetInterfaceIP \"eth1\" }}";
    config.advertise.serf = "{{ GetPrivateIP }}:5000";
    const Addressing addresses = found(config);
    EXPECT_EQ(addresses.rpc.listen, std::vector<std::string>{"10.1.0.7:4647"});
    EXPECT_EQ(addresses.http.listen, (std::vector<std::string>{"127.0.0.1:4646", "10.1.0.7:4646"}));
    EXPECT_EQ(addresses.serf.advertised, "10.0.0.7:5000");
}

TEST(Addressing, adds_default_ports_to_join_addresses) {
    Config config = server();
    config.server.join.start = {"10.0.0.1"};
    config.server.join.retry = {"fd00::1", "[fd00::2]:5648", "s3.example"};
    EXPECT_EQ(found(config).start_join, std::vector<std::string>{"10.0.0.1:4648"});
    EXPECT_EQ(found(config).retry_join,
              (std::vector<std::string>{"[fd00::1]:4648", "[fd00::2]:5648", "s3.example:4648"}));
    Config node;
    node.client.enabled = true;
    node.client.servers = {"10.0.0.1"};
    node.client.join.retry = {"fd00::1"};
    EXPECT_EQ(found(node).servers, (std::vector<std::string>{"10.0.0.1:4647", "[fd00::1]:4647"}));
}

TEST(Addressing, errors_name_the_remedy) {
    const auto refused = [](const auto& change) {
        Config config = server();
        change(config);
        const auto addresses = find_addresses(config, machine(), true);
        return addresses ? std::string{"found"} : addresses.error().message;
    };
    EXPECT_TRUE(refused([](Config& one) {
                    one.server.join.retry = {"provider=gce tag_value=x"};
                }).ends_with("\"exec=discover -q addrs provider=gce ...\""));
    EXPECT_EQ(
        refused([](Config& one) { one.bind_addr = "{{ GetInterfaceIP \"wlan0\" }}"; }),
        "bind_addr \"{{ GetInterfaceIP \"wlan0\" }}\": no address of this machine matches; it has "
        "127.0.0.1 (lo), 10.0.0.7 (eth0), fd00::7 (eth0), 10.1.0.7 (eth1)");
    EXPECT_EQ(refused([](Config& one) { one.addresses.rpc = "{{ GetPrivateIPs }}"; }),
              "addresses.rpc \"{{ GetPrivateIPs }}\": these are 3 addresses, but only one is "
              "allowed here");
}

TEST(Addressing, names_the_key_of_an_invalid_address) {
    Config config = server();
    config.advertise.rpc = "10.0.0.1:rpc";
    const auto refused = find_addresses(config, machine(), true);
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().message.starts_with("advertise.rpc \"10.0.0.1:rpc\": "))
        << refused.error().message;
}

}  // namespace
}  // namespace drover::agent
