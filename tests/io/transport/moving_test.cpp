// Tests the transport with wildcard listeners and with addresses that change, are reused or
// disappear. Tests that remove addresses run in a private network namespace and need root.
#include <gtest/gtest.h>

#include <sched.h>

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "io/transport/transport.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

TransportOptions options_of(const std::string& node, const std::string& listen) {
    TransportOptions options;
    options.self = {Lane::general, "", "global", node, "", "0.1.0", 1, 1};
    options.listen = listen;
    return options;
}

struct Agent {
    explicit Agent(TransportOptions options) {
        TransportHandlers handlers;
        handlers.on_request = [](const Handshake& from, const std::string&,
                                 const Responder& responder) { responder.respond(from.address); };
        handlers.on_peer = [this](const PeerEvent& event) { events.add(event); };
        auto started = Transport::start(std::move(options), std::move(handlers));
        EXPECT_TRUE(started) << started.error().message;
        transport = std::move(*started);
    }
    [[nodiscard]] std::string port() const {
        const std::string address = transport->address();
        return address.substr(address.rfind(':'));
    }
    RequestOutcome ask(const Address& to) {
        Collected<RequestOutcome> outcome;
        transport->request(to, "hello", seconds{20},
                           [&](RequestOutcome got) { outcome.add(std::move(got)); });
        EXPECT_TRUE(outcome.wait_for_count(1));
        return outcome.values().at(0);
    }
    // Waits for an event of type Event that satisfies the condition.
    template <class Event, class Condition>
    [[nodiscard]] bool sees(Condition condition) {
        return events.wait_until([&](const std::vector<PeerEvent>& all) {
            return std::ranges::any_of(all, [&](const PeerEvent& event) {
                const auto* one = std::get_if<Event>(&event);
                return one != nullptr && condition(*one);
            });
        });
    }

    Collected<PeerEvent> events;
    std::unique_ptr<Transport> transport;  // destroyed first, so no handler outlives `events`
};

void run(const std::string& command) { ASSERT_EQ(std::system(command.c_str()), 0) << command; }

// Runs the test on a new thread in a private network namespace.
template <class Test>
void in_a_network_of_its_own(Test test) {
    bool made = false;
    std::thread{[&] {
        made = ::unshare(CLONE_NEWNET) == 0;
        if (!made) return;
        run("ip link set lo up && ip address add 10.99.0.1/32 dev lo");
        test();
    }}.join();
    if (!made) GTEST_SKIP() << "needs root, to make a network namespace";
}

TEST(Moving, a_request_is_not_sent_to_another_node_at_the_same_address) {
    Agent asker{options_of("asker", "127.0.0.1:0")};
    Agent heir{options_of("heir", "127.0.0.1:0")};
    const std::string address = heir.transport->address();
    EXPECT_TRUE(asker.ask({address, "heir"}));
    const RequestOutcome outcome = asker.ask({address, "predecessor"});
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().delivery, Delivery::never_sent);
    EXPECT_TRUE(outcome.error().reason.contains("another agent answers there"));
}

TEST(Moving, a_socket_for_all_addresses_takes_both_families) {
    for (const std::string listen : {"[::]:0", ":0"}) {
        Agent server{options_of("server", listen)};
        Agent client{options_of("client", "127.0.0.1:0")};
        EXPECT_TRUE(client.ask({"127.0.0.1" + server.port()}));
        EXPECT_TRUE(server.sees<PeerConnected>([](const PeerConnected& one) {
            return one.remote.starts_with("127.0.0.1:");
        })) << "IPv4 is shown as IPv4";
        if (server.transport->address().starts_with("[::]")) {
            EXPECT_TRUE(client.ask({"[::1]" + server.port()}));
        }
    }
}

TEST(Moving, where_the_kernel_has_no_ipv6_all_addresses_are_those_of_ipv4) {
    in_a_network_of_its_own([] {
        run("sysctl -qw net.ipv6.conf.all.disable_ipv6=1");
        Agent server{options_of("server", ":0")};
        EXPECT_TRUE(server.ask({"10.99.0.1" + server.port()}));
    });
}

TEST(Moving, a_peer_that_dials_us_is_dialled_at_once) {
    Agent early{options_of("early", "127.0.0.1:0")};
    std::string address;
    {
        address = Agent{options_of("late", "127.0.0.1:0")}.transport->address();
    }
    TransportOptions patient = options_of("patient", "127.0.0.1:0");
    patient.redial_min = patient.redial_max = hours{1};
    Agent waiting{patient};
    waiting.transport->keep({address, "late"});
    ASSERT_TRUE(waiting.sees<DialFailed>([](const auto&) { return true; }));
    Agent late{options_of("late", address)};
    EXPECT_TRUE(late.ask({waiting.transport->address()}));
    EXPECT_TRUE(waiting.sees<PeerConnected>([](const auto& one) { return one.dialled; }));
}

TEST(Moving, an_address_change_closes_old_connections_and_advertises_the_new_one) {
    in_a_network_of_its_own([] {
        Agent server{options_of("server", "0.0.0.0:0")};
        TransportOptions options = options_of("mover", "0.0.0.0:0");
        options.self.address = "10.99.0.1:4647";
        Agent mover{options};
        const Address over_loopback{"127.0.0.1" + server.port()};
        const Address over_old{"10.99.0.1" + server.port()};
        EXPECT_EQ(mover.ask(over_loopback).value(), "10.99.0.1:4647");
        EXPECT_EQ(mover.ask(over_old).value(), "10.99.0.1:4647");

        run("ip address add 10.99.0.2/32 dev lo && ip address del 10.99.0.1/32 dev lo");
        mover.transport->moved("10.99.0.2:4647");
        EXPECT_TRUE(mover.sees<PeerDisconnected>([&](const PeerDisconnected& one) {
            return one.dialled && one.address == over_old.text &&
                   one.reason.contains("address has changed");
        }));
        EXPECT_EQ(mover.ask({"10.99.0.2" + server.port()}).value(), "10.99.0.2:4647");
        EXPECT_EQ(mover.ask(over_loopback).value(), "10.99.0.1:4647") << "that one still stands";
    });
}

TEST(Moving, keepalive_detects_a_vanished_peer_on_an_idle_connection) {
    in_a_network_of_its_own([] {
        Agent server{options_of("server", "0.0.0.0:0")};
        TransportOptions options = options_of("client", "0.0.0.0:0");
        options.vanished_timeout = seconds{2};
        options.idle_timeout = options.waiting_timeout = hours{1};  // only TCP keepalive is left
        Agent client{options};
        EXPECT_TRUE(client.ask({"10.99.0.1" + server.port()}));
        run("ip link set lo down");
        EXPECT_TRUE(client.sees<PeerDisconnected>([](const auto& one) { return one.dialled; }));
    });
}

}  // namespace
}  // namespace drover::io
