// Tests allocation networks, which are created before any task, reported to tasks and servers,
// recovered after a restart, and destroyed with the last task.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

const JobSpec bridged = [] {
    JobSpec spec;
    spec.network = "bridge";
    return spec;
}();

std::string variable(const StartTask& start, const std::string& name) {
    for (const auto& [key, value] : start.environment) {
        if (key == name) return value;
    }
    return "";
}

TEST(AgentNetwork, the_address_is_reported_and_passed_to_the_tasks) {
    ScriptedHost host;
    host.settle();
    auto* port =
        host.place(1, bridged).mutable_allocated_resources()->mutable_shared()->add_ports();
    port->set_label("http");
    port->set_host_ip("10.0.0.7");
    port->set_value(21000);
    port->set_to(80);
    host.publish();
    host.advance(seconds{2});
    ASSERT_TRUE(host.runs(1, "web"));
    const auto& asked = host.last<PrepareGround>();
    EXPECT_EQ(asked.network->hostname(), "host-1") << "with what is known of the allocation";
    EXPECT_EQ(asked.placed->allocated_resources().shared().ports(0).value(), 21000);
    const auto& start = host.last<StartTask>();
    EXPECT_EQ(variable(start, "NOMAD_ALLOC_ADDR_http"), "172.26.64.1:80");
    EXPECT_EQ(variable(start, "NOMAD_ALLOC_INTERFACE_http"), "eth0");
    EXPECT_EQ(variable(start, "NOMAD_ADDR_http"), "10.0.0.7:21000");
    EXPECT_EQ(variable(start, "NOMAD_PORT_http"), "80");
    EXPECT_EQ(host.reports.at(id_of(1)).network_status().address(), "172.26.64.1");
}

TEST(AgentNetwork, a_failure_fails_the_allocation_with_its_reason) {
    ScriptedHost host;
    host.networks_fail = true;
    host.place_and_run(1, bridged);
    EXPECT_EQ(host.reported(1), "failed");
    EXPECT_EQ(host.count<StartTask>(), 0);
    const auto state = host.task_state(1, "web");
    const auto& last = state.events(state.events_size() - 1);
    EXPECT_EQ(last.type(), "Setup Failure");
    EXPECT_EQ(last.setup_error(), "no free address");
}

TEST(AgentNetwork, a_restarted_agent_recovers_the_network_and_keeps_the_tasks) {
    ScriptedHost host;
    host.place_and_run(1, bridged);
    host.place_and_run(2, {});
    host.restart_agent();
    host.advance(seconds{2});
    EXPECT_EQ(host.count<PrepareGround>(), 3) << "not of an allocation that uses the host's";
    EXPECT_EQ(host.last<PrepareGround>().allocation, id_of(1));
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.count<StartTask>(), 2);
    host.touch(1);  // an update from the servers must not clear the node's address
    host.publish();
    host.advance(seconds{2});
    EXPECT_EQ(host.reports.at(id_of(1)).network_status().address(), "172.26.64.1");
}

TEST(AgentNetwork, a_reboot_recreates_the_network_before_tasks_start) {
    ScriptedHost host;
    host.place_and_run(1, bridged);
    host.subnet = "172.26.65.";
    host.restart_machine();
    host.advance(minutes{1});
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.reports.at(id_of(1)).network_status().address(), "172.26.65.1");
}

TEST(AgentNetwork, an_unrecoverable_network_fails_the_allocation) {
    ScriptedHost host;
    host.place_and_run(1, bridged);
    host.networks_fail = true;
    host.restart_agent();
    host.advance(seconds{2});
    EXPECT_FALSE(host.runs(1, "web"));
    EXPECT_EQ(host.reported(1), "failed") << "it is replaced elsewhere";
}

TEST(AgentNetwork, the_network_is_destroyed_with_the_last_task) {
    ScriptedHost host;
    JobSpec spec = bridged;
    spec.tasks.push_back({.name = "clean", .hook = "poststop"});
    host.place_and_run(1, spec);
    host.want_stopped(1);
    host.publish();
    host.advance(seconds{1});
    EXPECT_TRUE(host.runs(1, "clean"));
    EXPECT_TRUE(host.networks.contains(id_of(1)));
    host.exit(1, "clean");
    host.advance(seconds{1});
    EXPECT_EQ(host.count<EndNetwork>(), 1) << "its ports may be given to others now";
    EXPECT_TRUE(host.networks.empty());
    EXPECT_TRUE(host.directories.contains(id_of(1)));
}

}  // namespace
}  // namespace drover::client
