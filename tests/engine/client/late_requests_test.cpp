// Tests the order of an agent's reports, and how a restarted agent handles ended allocations and
// unreachable servers.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

std::uint64_t reported_sequence(const ScriptedHost& host) {
    return host.reports.at(id_of(1)).report_sequence();
}

void refuse_as_outdated(ScriptedHost& host, std::uint64_t index) {
    auto refusal = std::make_shared<schema::Response>();
    refusal->set_index(index);
    refusal->mutable_failure()->set_code(static_cast<std::uint32_t>(Errc::timed_out));
    host.happened.clear();
    host.deliver({ResponseReceived{host.last<SendRequest>().ticket, refusal}});
}

JobSpec alone_after(Duration limit, const char* type = "service") {
    JobSpec spec;
    spec.type = type;
    spec.stop_on_client_after = limit;
    return spec;
}

TEST(ReportSequence, grows_across_a_restart_with_a_lost_write_and_a_clock_that_went_back) {
    ScriptedHost host;
    host.place_and_run(1, {});
    const auto disk = host.durable;
    host.happened.emplace_back(SignalAsked{AskId{1}, id_of(1), "web", "SIGHUP"});
    host.advance(seconds{5});
    const std::uint64_t before = reported_sequence(host);
    EXPECT_GT(before, 0U);
    host.durable = disk;
    host.wall = host.wall + -minutes{60};
    host.restart_agent();
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{5});
    EXPECT_GT(reported_sequence(host), before);
}

TEST(ReportSequence, exceeds_a_restored_sequence_after_a_rejection) {
    ScriptedHost host;
    host.place_and_run(1, {});
    constexpr std::uint64_t restored = std::uint64_t{1} << 50;
    host.placed.at(id_of(1)).set_report_sequence(restored);
    host.exit(1, "web", {.exit_code = 1});
    host.deliver({host.happened.front()});
    ASSERT_TRUE(host.last<SendRequest>().request->has_update_allocations());
    host.placed.at(id_of(1)).set_client_status("running");
    refuse_as_outdated(host, host.index);
    host.advance(seconds{5});
    EXPECT_GT(reported_sequence(host), restored);
}

TEST(RegistrationIndex, a_refused_registration_is_sent_again_at_once_with_the_servers_index) {
    ScriptedHost host;
    host.deliver({});
    EXPECT_EQ(host.last<SendRequest>().request->register_node().node().modify_index(), 1U);
    refuse_as_outdated(host, 42);
    EXPECT_EQ(host.last<SendRequest>().request->register_node().node().modify_index(), 42U);
}

TEST(FinalEnd, a_failure_that_only_the_servers_remember_stays_a_failure) {
    JobSpec spec;
    spec.type = "batch";
    ScriptedHost host;
    host.place_and_run(1, spec);
    host.placed.at(id_of(1)).set_client_status("failed");
    host.restart_machine();
    host.advance(minutes{1});
    EXPECT_EQ(host.summary(1).client_status, "failed");
    EXPECT_EQ(host.reported(1), "failed");
}

TEST(FinalEnd, a_failed_allocation_is_not_restarted_while_it_cleans_up) {
    JobSpec spec;
    spec.attempts = 0;
    spec.tasks.push_back({.name = "clean", .hook = "poststop"});
    ScriptedHost host;
    host.place_and_run(1, spec);
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{2});
    host.happened.emplace_back(RestartAsked{AskId{1}, id_of(1), "", true});
    host.advance(seconds{2});
    EXPECT_TRUE(host.runs(1, "clean"));
    EXPECT_EQ(host.reported(1), "failed");
}

TEST(WithoutServers, restarts_neither_extend_nor_shorten_the_limit) {
    ScriptedHost host;
    host.place_and_run(1, alone_after(minutes{1}));
    host.reachable = false;
    for (int second = 2; second < 70; ++second) {
        if (second < 60) {
            ASSERT_TRUE(host.runs(1, "web")) << second;
        }
        host.restart_agent();
        host.advance(seconds{1});
    }
    EXPECT_FALSE(host.runs(1, "web"));
}

TEST(WithoutServers, a_limit_shorter_than_a_heartbeat_survives_restarts_with_servers) {
    ScriptedHost host;
    host.place_and_run(1, alone_after(seconds{1}));
    for (int restart = 0; restart < 3; ++restart) {
        host.advance(seconds{10});
        host.reachable = false;
        host.restart_agent();
        host.advance(seconds{1});
        host.reachable = true;
    }
    host.advance(seconds{10});
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.count<StopTask>(), 0);
}

TEST(WithoutServers, an_agent_that_returns_after_the_limit_starts_nothing) {
    ScriptedHost host;
    host.place_and_run(1, alone_after(minutes{1}));
    host.exit(1, "web", {.exit_code = 1});
    host.settle();  // the task waits for its restart delay
    host.reachable = false;
    host.move_to(host.now + minutes{5});
    host.restart_machine();
    host.advance(minutes{1});
    EXPECT_EQ(host.count<StartTask>(), 1);
}

TEST(WithoutServers, batch_work_fails_even_if_it_exits_with_0_while_the_agent_is_down) {
    ScriptedHost host;
    host.place_and_run(1, alone_after(seconds{30}, "batch"));
    host.stops_at_once = false;
    host.reachable = false;
    host.advance(seconds{30});
    ASSERT_EQ(host.count<StopTask>(), 1);
    host.exit(1, "web");
    host.reachable = true;
    host.restart_agent();
    host.advance(seconds{5});
    EXPECT_EQ(host.reported(1), "failed");
}

TEST(WithoutServers, other_nodes_write_nothing_for_a_heartbeat) {
    ScriptedHost host;
    host.place_and_run(1, alone_after(minutes{1}, "batch"));
    host.place_and_run(2, {});
    host.exit(1, "web");
    host.advance(seconds{5});
    const int writes = host.count<WriteState>();
    host.advance(minutes{2});
    EXPECT_EQ(host.count<WriteState>(), writes);
}

}  // namespace
}  // namespace drover::client
