// Tests allocation networks with the distribution's CNI plugins, in private network and mount
// namespaces.
#include "agent/client/network/networks.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "agent/client/network/available.hpp"
#include "agent/client/network/netns.hpp"
#include "tests/agent/client/network/own_machine.hpp"
#include "tests/io/raw_socket.hpp"

namespace drover::network {
namespace {

constexpr int host_port = 24850;
constexpr std::uint16_t inner_port = 8080;
const std::string first = "11111111-aaaa-4aaa-8aaa-000000000001";

class NetworksOnMachine : public testing::Test {
protected:
    void SetUp() override {
        if (const auto reason = no_own_machine()) GTEST_SKIP() << *reason;
    }
    static NetworkSpec bridge(const std::string& allocation) {
        NetworkSpec spec;
        spec.allocation = allocation;
        spec.mode = "bridge";
        return spec;
    }
    // The records are stored on the test's private tmpfs, and disappear with it.
    static Networks agent(NetworkOptions options = {}) {
        options.plugin_path = "/run/plugins:/usr/lib/cni";
        options.list_folder = "/run/lists";
        return {std::move(options), "/run/agent/networks"};
    }
    static void write(const std::string& file, const std::string& text) {
        std::filesystem::create_directories(std::filesystem::path{file}.parent_path());
        std::ofstream{file} << text;
        std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    }
    // Checks that no allocation left anything behind. The shared iptables chains may remain.
    static void expect_nothing_left() {
        EXPECT_EQ(printed("ls /run/netns"), "");
        EXPECT_EQ(printed("ls /run/agent/networks"), "");
        EXPECT_EQ(printed("ip -o link show type veth"), "");
        EXPECT_EQ(printed("iptables-save | grep -E '172[.]26|id: ' | grep -v /20"), "");
        EXPECT_EQ(printed("ls /var/lib/cni/networks/nomad | grep 172"), "");
    }
};

// Calls `work` on a thread in the named network namespace.
void inside(const std::string& name, const std::function<void()>& work) {
    std::thread{[&] {
        const int space = ::open(("/run/netns/" + name).c_str(), O_RDONLY | O_CLOEXEC);
        ASSERT_EQ(::setns(space, CLONE_NEWNET), 0);
        ::close(space);
        work();
    }}.join();
}

TEST_F(NetworksOnMachine, a_bridge_gives_an_address_and_ports_of_the_host) {
    on_own_machine([] {
        const Networks networks = agent();
        NetworkSpec spec = bridge(first);
        spec.ports = {{"10.0.0.1", host_port, inner_port}};
        spec.dns.servers = {"192.0.2.53"};
        spec.hostname = "shop";
        const auto made = networks.make(spec);
        ASSERT_TRUE(made) << made.error().message;
        EXPECT_EQ(made->address, "172.26.64.2");
        EXPECT_EQ(made->interface, "eth0");
        const TaskContext context = networks.task_context(first, "bridge");
        EXPECT_EQ(context.namespace_path, "/run/netns/" + first);
        EXPECT_EQ(context.hostname, "shop");
        EXPECT_EQ(printed("tail -1 " + context.hosts_file), "172.26.64.2 shop\n");
        EXPECT_EQ(printed("grep nameserver " + context.resolv_conf), "nameserver 192.0.2.53\n");
        std::optional<io::RawServer> server;
        const auto greet = [](int caller) { EXPECT_EQ(::write(caller, "hello", 5), 5); };
        inside(first, [&] { server.emplace(greet, "0.0.0.0", inner_port); });
        const drivers::UniqueFd caller = io::connect_to("127.0.0.1", host_port);
        ASSERT_TRUE(caller.valid()) << "the port is closed";
        std::string word(5, ' ');
        EXPECT_EQ(::read(caller.get(), word.data(), word.size()), 5);
        EXPECT_EQ(word, "hello");
        server.reset();
        EXPECT_TRUE(networks.end(first));
        expect_nothing_left();
    });
}

// Returns true if a client in namespace `from` reaches a listener in namespace `to` through this
// address.
bool connects(const std::string& from, const std::string& to, const char* ip, int port) {
    std::optional<io::RawServer> server;
    bool connected = false;
    inside(to, [&] { server.emplace([](int) {}, "0.0.0.0", inner_port); });
    inside(from, [&] { connected = io::connect_to(ip, port).valid(); });
    return connected;
}

TEST_F(NetworksOnMachine, another_machine_reaches_a_port_although_forwarding_is_dropped) {
    on_own_machine([] {
        // The other machine has no route to the bridge, so it answers only masqueraded traffic.
        ASSERT_TRUE(create_netns("/run/netns", "other"));
        ASSERT_EQ(printed("(ip link add out type veth peer name in netns other && "
                          "ip address add 192.0.2.1/24 dev out && ip link set out up && "
                          "ip -n other address add 192.0.2.2/24 dev in && "
                          "ip -n other link set in up && iptables -P FORWARD DROP)"),
                  "");
        const Networks networks = agent();
        NetworkSpec spec = bridge(first);
        spec.ports = {{"", host_port, inner_port}};
        ASSERT_TRUE(networks.make(spec));
        EXPECT_TRUE(connects("other", first, "192.0.2.1", host_port));
        const std::string interface = printed("ip -n " + first + " -4 -o address");
        for (const char* reload : {"iptables -F NOMAD-ADMIN", "iptables -F FORWARD",
                                   "for t in nat filter; do iptables -t $t -F; iptables -t $t -X; "
                                   "done"}) {
            SCOPED_TRACE(reload);
            ASSERT_EQ(printed(reload), "");
            const auto restored = networks.restore_firewall();
            ASSERT_TRUE(restored) << restored.error().message;
            EXPECT_TRUE(connects("other", first, "192.0.2.1", host_port));
            EXPECT_TRUE(connects(first, "other", "192.0.2.2", inner_port));
        }
        const std::string rules = printed("(iptables -S; iptables -t nat -S)");
        EXPECT_EQ(networks.restore_firewall().value(), 0U);
        EXPECT_EQ(printed("(iptables -S; iptables -t nat -S)"), rules);
        EXPECT_EQ(printed("ip -n " + first + " -4 -o address"), interface);
        EXPECT_TRUE(networks.end(first));
        ASSERT_EQ(printed("(ip link del out && ip netns del other)"), "");
        expect_nothing_left();
    });
}

TEST_F(NetworksOnMachine, every_user_may_listen_on_low_ports_and_ping) {
    on_own_machine([] {
        const std::string read =
            "cat /proc/sys/net/ipv4/ip_unprivileged_port_start /proc/sys/net/ipv4/ping_group_range";
        const std::string of_node = printed(read);
        ASSERT_TRUE(create_netns("/run/netns", first));
        inside(first, [&] { EXPECT_EQ(printed(read), "0\n0\t2147483647\n"); });
        EXPECT_EQ(printed(read), of_node);
    });
}

TEST_F(NetworksOnMachine, a_plugin_that_times_out_is_named_and_can_be_asked_again) {
    on_own_machine([] {
        write("/run/plugins/slow", "#!/bin/sh\n[ -e /run/awake ] || sleep 1000\necho CNI v1.2.3\n");
        const auto late = ask_plugins("/run/plugins", {}, std::chrono::milliseconds{1});
        EXPECT_TRUE(late.attributes.empty());
        EXPECT_TRUE(late.unanswered.contains("slow"));
        write("/run/awake", "");
        const auto again =
            ask_plugins("/run/plugins:/usr/lib/cni", {"slow"}, std::chrono::minutes{1});
        const std::map<std::string, std::string> found{{"plugins.cni.version.slow", "1.2.3"}};
        EXPECT_EQ(again.attributes, found);
        EXPECT_TRUE(again.unanswered.empty());
    });
}

TEST_F(NetworksOnMachine, twenty_concurrent_networks_leave_nothing_behind) {
    on_own_machine([] {
        const Networks networks = agent();
        std::vector<std::thread> all;
        std::vector<std::string> addresses(20);
        for (int i = 0; i < 20; ++i) {
            all.emplace_back([&, i] {
                NetworkSpec spec = bridge(first.substr(0, 34) + std::to_string(10 + i));
                spec.ports = {{"", host_port + i, inner_port}};
                const auto made = networks.make(spec);
                ASSERT_TRUE(made) << made.error().message;
                addresses[static_cast<std::size_t>(i)] = made->address;
                EXPECT_TRUE(networks.end(spec.allocation));
            });
        }
        for (auto& one : all) one.join();
        for (const auto& address : addresses) EXPECT_TRUE(address.starts_with("172.26.64."));
        expect_nothing_left();
    });
}

TEST_F(NetworksOnMachine, a_restarted_agent_reuses_networks_and_removes_orphans) {
    on_own_machine([] {
        const std::string second = first.substr(0, 35) + "2";
        NetworkSpec spec = bridge(first);
        spec.ports = {{"", host_port, inner_port}};
        ASSERT_TRUE(agent().make(spec));
        ASSERT_TRUE(agent().make(bridge(second)));
        const Networks later = agent();
        EXPECT_EQ(later.left_behind({first}), std::vector{second});
        EXPECT_TRUE(later.end(second));
        const std::string before = printed("stat -Lc %i /run/netns/" + first);
        const auto found = later.make(spec);
        ASSERT_TRUE(found) << found.error().message;
        EXPECT_EQ(found->address, "172.26.64.2");
        EXPECT_EQ(found->mended, "");
        // After a firewall flush the network is repaired, and its namespace stays the same.
        ASSERT_EQ(printed("iptables -F CNI-FORWARD"), "");
        EXPECT_NE(later.make(spec)->mended, "");
        EXPECT_NE(printed("iptables-save | grep -c 's 172[.]26.*ACCEPT'"), "0\n");
        EXPECT_EQ(printed("stat -Lc %i /run/netns/" + first), before);
        EXPECT_TRUE(later.end(first));
        expect_nothing_left();
    });
}

TEST_F(NetworksOnMachine, a_network_is_created_again_after_a_reboot) {
    on_own_machine([] {
        const Networks networks = agent();
        ASSERT_TRUE(networks.make(bridge(first)));
        ASSERT_TRUE(remove_netns("/run/netns/" + first));
        (void)printed("ip link del nomad; iptables -F; iptables -t nat -F; iptables -t nat -X");
        const auto made = networks.make(bridge(first));
        ASSERT_TRUE(made) << made.error().message;
        EXPECT_TRUE(netns_exists("/run/netns/" + first));
        EXPECT_EQ(printed("ls /var/lib/cni/networks/nomad | grep -c 172"), "1\n");
        EXPECT_TRUE(networks.end(first));
        expect_nothing_left();
    });
}

TEST_F(NetworksOnMachine, a_custom_cni_list_receives_the_job_arguments) {
    on_own_machine([] {
        write("/run/lists/lab.conflist",
              R"({"cniVersion": "1.0.0", "name": "lab", "plugins": [{"type": "noting"}]})");
        write("/run/plugins/noting",
              "#!/bin/sh\necho \"$CNI_COMMAND $CNI_ARGS\" >>/run/noted\n"
              "echo '{\"cniVersion\": \"1.0.0\", \"ips\": [{\"address\": \"10.1.2.3/24\"}]}'\n");
        NetworkSpec spec = bridge(first);
        spec.mode = "cni/lab";
        spec.arguments = {{"colour", "blue"}};
        const auto made = agent().make(spec);
        ASSERT_TRUE(made) << made.error().message;
        EXPECT_EQ(made->address, "10.1.2.3");
        ASSERT_TRUE(agent().make(spec));
        EXPECT_TRUE(agent().end(first));
        EXPECT_EQ(printed("cat /run/noted"),
                  "ADD IgnoreUnknown=true;colour=blue\nCHECK IgnoreUnknown=true;colour=blue\n"
                  "DEL IgnoreUnknown=true;colour=blue\n");
    });
}

TEST_F(NetworksOnMachine, a_plugin_that_fails_says_why_and_leaves_nothing) {
    on_own_machine([] {
        write("/run/plugins/portmap",
              "#!/bin/sh\n[ $CNI_COMMAND = DEL ] && exit\n"
              "echo '{\"code\": 100, \"msg\": \"no more ports\"}'\nexit 1\n");
        const auto made = agent().make(bridge(first));
        ASSERT_FALSE(made);
        EXPECT_EQ(made.error().message, "network plugin \"portmap\": no more ports");
        expect_nothing_left();
        NetworkSpec spec = bridge(first);
        spec.mode = "cni/lab";
        EXPECT_EQ(agent().make(spec).error().message, "no network \"lab\" in /run/lists");
    });
}

TEST_F(NetworksOnMachine, mode_none_has_only_a_loopback) {
    on_own_machine([] {
        NetworkSpec spec = bridge(first);
        spec.mode = "none";
        const auto made = agent().make(spec);
        ASSERT_TRUE(made) << made.error().message;
        EXPECT_EQ(made->address, "");
        const std::string links = printed("ip netns exec " + first + " ip -o link");
        EXPECT_TRUE(links.contains("lo: <LOOPBACK,UP")) << links;
        EXPECT_FALSE(links.contains("eth0")) << links;
        EXPECT_TRUE(agent().end(first));
        expect_nothing_left();
    });
}

}  // namespace
}  // namespace drover::network
