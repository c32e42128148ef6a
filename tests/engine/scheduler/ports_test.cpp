// Ports of one node: who holds which, what is offered, and that it makes no difference who came
// first.
#include "engine/scheduler/feasible/ports.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "engine/schema/node.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

void add_address(schema::Node& node, const std::string& alias, const std::string& ip,
                 const std::string& reserved = "") {
    auto& address = *node.mutable_node_resources()->add_node_networks()->add_addresses();
    address.set_alias(alias);
    address.set_address(ip);
    address.set_reserved_ports(reserved);
}

schema::Port& ask_static(schema::NetworkResource& ask, int value, const std::string& network = "") {
    auto& port = *ask.add_reserved_ports();
    port.set_label("p" + std::to_string(ask.reserved_ports_size()));
    port.set_value(value);
    port.set_host_network(network);
    return port;
}

schema::AllocatedResources holding(const std::vector<schema::PortMapping>& ports) {
    schema::AllocatedResources resources;
    for (const auto& port : ports) *resources.mutable_shared()->add_ports() = port;
    return resources;
}

TEST(Ports, lists_are_read_with_ranges_and_without_nonsense) {
    EXPECT_EQ(parse_port_list("22, 80-82,443"), (std::vector<std::int32_t>{22, 80, 81, 82, 443}));
    EXPECT_EQ(parse_port_list("x,-5,70000,9-7,"), std::vector<std::int32_t>{});
    std::string absurd = "0-65535";
    for (int i = 0; i < 200; ++i) absurd += ",0-65535";
    EXPECT_EQ(parse_port_list(absurd).size(), 65536U);
}

TEST(Ports, what_the_host_keeps_is_never_offered) {
    auto node = make_node(1);
    node.mutable_reserved_resources()->mutable_networks()->set_reserved_host_ports(
        "8080,20000-31998");
    const NodePorts ports{node};
    schema::NetworkResource ask;
    auto& fixed = *ask.add_reserved_ports();
    fixed.set_label("http");
    fixed.set_value(8080);
    EXPECT_EQ(ports.offers_static(ask).error().message,
              "network: reserved port collision http=8080");
    schema::NetworkResource any;
    any.add_dynamic_ports()->set_label("a");
    Prng prng{1};
    EXPECT_EQ(ports.offer(any, prng)->at(0).value(), 31999) << "the only one that is left";
    any.add_dynamic_ports()->set_label("b");
    EXPECT_FALSE(ports.offer(any, prng)) << "one offer never holds a port twice";
}

TEST(Ports, a_host_network_has_addresses_of_its_own) {
    auto node = make_node(1);
    auto& network = *node.mutable_node_resources()->add_node_networks();
    for (const auto& [alias, ip] : {std::pair{"default", "10.0.0.1"}, {"public", "1.2.3.4"}}) {
        auto& address = *network.add_addresses();
        address.set_alias(alias);
        address.set_address(ip);
    }
    NodePorts ports{node};
    schema::NetworkResource ask;
    auto& port = *ask.add_reserved_ports();
    port.set_label("http");
    port.set_value(80);
    Prng prng{1};
    const auto first = ports.offer(ask, prng);
    ASSERT_TRUE(first);
    EXPECT_EQ(first->at(0).host_ip(), "10.0.0.1");
    schema::AllocatedResources taken;
    *taken.mutable_shared()->add_ports() = first->at(0);
    EXPECT_TRUE(ports.add(taken));
    EXPECT_FALSE(ports.offer(ask, prng));
    port.set_host_network("public");
    EXPECT_EQ(ports.offer(ask, prng)->at(0).host_ip(), "1.2.3.4");
    ports.remove(taken);
    port.set_host_network("");
    EXPECT_TRUE(ports.offer(ask, prng));
}

TEST(Ports, of_one_network_are_taken_on_its_first_address_that_is_free) {
    auto node = make_node(1);
    add_address(node, "public", "1.0.0.1", "443");
    add_address(node, "private", "10.0.0.1");
    add_address(node, "public", "1.0.0.2");
    NodePorts ports{node};
    Prng prng{1};
    for (const char* address : {"1.0.0.1", "1.0.0.2"}) {
        schema::NetworkResource ask;
        ask_static(ask, 80, "public");
        const auto offer = ports.offer(ask, prng);
        ASSERT_TRUE(offer);
        EXPECT_EQ(offer->at(0).host_ip(), address);
        EXPECT_TRUE(ports.add(holding(*offer)));
    }
    schema::NetworkResource ask;
    ask_static(ask, 443, "public");
    EXPECT_EQ(ports.offer(ask, prng)->at(0).host_ip(), "1.0.0.2")
        << "the first keeps it for itself";
    ask_static(ask, 80, "public");
    EXPECT_FALSE(ports.offer(ask, prng));
    EXPECT_FALSE(ports.offers_static(ask));
    ask.mutable_reserved_ports(1)->set_ignore_collision(true);
    EXPECT_TRUE(ports.offer(ask, prng)) << "it does not mind who else is there";
}

schema::AllocatedResources holding_on(const std::string& ip, int value) {
    schema::PortMapping port;
    port.set_host_ip(ip);
    port.set_value(value);
    return holding({port});
}

TEST(Ports, on_one_address_are_taken_on_the_others_of_their_network) {
    for (const auto& [network, second] :
         {std::pair{"default", "fd00::1"}, {"default", "10.0.0.2"}, {"public", "fd00::1"}}) {
        auto node = make_node(1);
        add_address(node, network, "10.0.0.1");
        add_address(node, network, second);
        node.mutable_node_resources()->set_min_dynamic_port(80);
        node.mutable_node_resources()->set_max_dynamic_port(81);
        schema::NetworkResource fixed, any;
        ask_static(fixed, 80, network);
        any.add_dynamic_ports()->set_host_network(network);
        Prng prng{1};
        for (const auto& [held, other] : {std::pair{"10.0.0.1", second}, {second, "10.0.0.1"}}) {
            NodePorts ports{node};
            ports.add(holding_on(held, 80));
            EXPECT_FALSE(ports.offers_static(fixed)) << network << " " << held;
            EXPECT_FALSE(ports.offer(any, prng)) << network << " " << held;
            EXPECT_TRUE(ports.add(holding_on(other, 80))) << "what an earlier release placed stays";
        }
    }
}

TEST(Ports, of_a_network_for_ipv6_leave_the_default_network_its_own) {
    auto node = make_node(1);
    add_address(node, "default", "10.0.0.1");
    add_address(node, "default", "fd00::1");
    add_address(node, "six", "fd00::1");
    NodePorts ports{node};
    ports.add(holding_on("fd00::1", 80));
    schema::NetworkResource ask;
    ask_static(ask, 80);
    EXPECT_TRUE(ports.offers_static(ask));
}

TEST(Ports, that_one_group_asks_for_twice_are_given_on_two_addresses_or_not_at_all) {
    schema::NetworkResource ask;
    ask_static(ask, 80);
    ask_static(ask, 80);
    Prng prng{1};
    auto node = make_node(1);
    add_address(node, "default", "10.0.0.1");
    EXPECT_FALSE(NodePorts{node}.offer(ask, prng));
    add_address(node, "default", "10.0.0.2");
    const auto offer = NodePorts{node}.offer(ask, prng);
    ASSERT_TRUE(offer);
    EXPECT_NE(offer->at(0).host_ip(), offer->at(1).host_ip());
}

TEST(Ports, that_are_mapped_to_minus_one_have_the_same_number_inside) {
    schema::NetworkResource ask;
    ask_static(ask, 80).set_to(-1);
    ask_static(ask, 81).set_to(8081);
    auto& any = *ask.add_dynamic_ports();
    any.set_label("any");
    any.set_to(-1);
    Prng prng{1};
    const auto offer = NodePorts{make_node(1)}.offer(ask, prng);
    ASSERT_TRUE(offer);
    EXPECT_EQ(offer->at(0).to(), 80);
    EXPECT_EQ(offer->at(1).to(), 8081);
    EXPECT_EQ(offer->at(2).to(), offer->at(2).value());
}

// The slow twin looks at every pair of holders.
class Twin {
public:
    using Port = std::tuple<std::string, int, bool>;  // address, number, shared

    [[nodiscard]] bool collides() const {
        for (std::size_t i = 0; i < held.size(); ++i) {
            for (std::size_t j = 0; j < i; ++j) {
                const auto& [ip, number, shared] = held[i];
                const auto& [other_ip, other_number, other_shared] = held[j];
                if (ip == other_ip && number == other_number && !shared && !other_shared)
                    return true;
            }
        }
        return false;
    }
    [[nodiscard]] bool is_free(const std::string& ip, int number) const {
        return std::none_of(held.begin(), held.end(), [&](const Port& port) {
            return std::get<0>(port) == ip && std::get<1>(port) == number;
        });
    }
    std::vector<Port> held;
};

TEST(Ports, are_never_given_twice_whoever_comes_and_goes_in_whatever_order) {
    std::size_t refused = 0, given = 0;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Prng prng{seed};
        auto node = make_node(1);
        add_address(node, "default", "10.0.0.1");
        add_address(node, "default", "10.0.0.2");
        node.mutable_node_resources()->set_min_dynamic_port(30000);
        node.mutable_node_resources()->set_max_dynamic_port(30006);
        NodePorts ports{node};
        std::vector<std::vector<schema::PortMapping>> holders;
        for (int step = 0; step < 40; ++step) {
            Twin twin;
            for (const auto& holder : holders) {
                for (const auto& port : holder) {
                    twin.held.emplace_back(port.host_ip(), port.value(), port.ignore_collision());
                }
            }
            ASSERT_EQ(ports.collides(), twin.collides());
            ASSERT_FALSE(ports.collides());
            if (!holders.empty() && prng.chance(1, 3)) {
                const auto gone = holders.begin() + static_cast<long>(prng.below(holders.size()));
                ports.remove(holding(*gone));
                holders.erase(gone);
                continue;
            }
            schema::NetworkResource ask;
            const int number = static_cast<int>(30000 + prng.below(8));
            const bool shared = prng.chance(1, 4);
            if (prng.chance(2, 3)) ask_static(ask, number).set_ignore_collision(shared);
            if (prng.chance(2, 3)) ask.add_dynamic_ports()->set_label("any");
            const auto offer = ports.offer(ask, prng);
            const bool possible =
                ask.reserved_ports().empty() || shared ||
                (twin.is_free("10.0.0.1", number) && twin.is_free("10.0.0.2", number));
            if (ask.dynamic_ports().empty()) {
                ASSERT_EQ(offer.has_value(), possible);
            }
            refused += offer ? 0 : 1;
            if (!offer) continue;
            given += offer->size();
            for (const auto& port : *offer) {
                ASSERT_TRUE(port.ignore_collision() || twin.is_free(port.host_ip(), port.value()));
            }
            ASSERT_TRUE(ports.add(holding(*offer)));
            holders.push_back(*offer);
        }
        // The same holders in another order are the same.
        NodePorts again{node};
        for (std::size_t i = holders.size(); i > 1; --i) {
            std::swap(holders[i - 1], holders[prng.below(i)]);
        }
        for (const auto& holder : holders) ASSERT_TRUE(again.add(holding(holder)));
    }
    EXPECT_GT(refused, 500U);
    EXPECT_GT(given, 2000U);
}

}  // namespace
}  // namespace drover::scheduler::testing
