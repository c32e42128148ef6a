// Tests the event stream, autopilot's settings and health, and node purges.
#include <gtest/gtest.h>

#include <engine/schema/entry.pb.h>

#include "engine/state/query/events.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;
using Lines = std::vector<std::string>;

schema::Request events_of(const std::string& name, const std::string& key = "*",
                          std::optional<std::uint64_t> after = {}) {
    schema::Request request;
    auto& topic = *request.mutable_query()->mutable_events()->add_topics();
    topic.set_name(name);
    topic.set_key(key);
    request.mutable_query()->mutable_events()->set_continues(after.has_value());
    return blocking(request, after.value_or(0), 10s);
}

Lines event_types(const schema::Response& response) {
    Lines lines;
    for (const auto& event : response.events().events()) {
        lines.push_back(event.topic() + " " + event.type());
    }
    return lines;
}

TEST(Events, the_entry_decides_the_type_and_a_key_chooses_among_them) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    (void)cluster.call(leader, register_job(service_job("a", 1)));
    (void)cluster.call(leader, register_job(service_job("b", 1)));
    const Lines all = event_types(cluster.call(cluster.follower(), events_of("*", "a")));
    ASSERT_GE(all.size(), 2U);
    EXPECT_EQ(all[0], "Job JobRegistered");
    EXPECT_EQ(all[1], "Evaluation JobRegistered");
    const schema::Response before = cluster.call(leader, events_of("Job", "b"));
    (void)cluster.call(leader, deregister_job("b", true));
    const schema::Response gone = cluster.call(leader, events_of("Job", "b", before.index()));
    ASSERT_FALSE(gone.events().events().empty());
    EXPECT_EQ(event_types(gone).back(), "Job JobDeregistered");
    EXPECT_TRUE(gone.events().events().rbegin()->is_removal());
    schema::Request elsewhere = events_of("Job");
    elsewhere.set_namespace_("other");
    EXPECT_EQ(event_types(cluster.call(leader, elsewhere)), Lines{});
}

TEST(Events, a_slow_reader_is_refused_only_where_it_would_miss_one_of_its_own) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    const std::uint64_t start = cluster.call(leader, register_job(service_job("a", 0))).index();
    for (int i = 0; i < 1100; ++i) {
        (void)cluster.call(leader, register_job(service_job("a", 0, 100 + i)));
    }
    EXPECT_EQ(failure_of(cluster.call(leader, events_of("Job", "*", start))), Errc::conflict);
    EXPECT_LE(cluster.call(leader, events_of("Job")).events().events_size(), 100);
    (void)cluster.call(leader, register_node(1));
    const schema::Response nodes = cluster.call(leader, events_of("Node", "*", start));
    ASSERT_EQ(event_types(nodes), Lines{"Node NodeRegistration"});
    EXPECT_EQ(nodes.events().events(0).node().secret_id(), "");
}

TEST(Events, small_entries_that_rewrite_a_large_row_count_with_its_size) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    schema::Job large = service_job("a", 0);
    auto& note = *large.add_meta();
    note.set_key("note");
    note.set_value(std::string(100'000, 'x'));
    const std::uint64_t start = cluster.call(leader, register_job(large)).index();
    for (int i = 0; i < 120; ++i) {
        schema::Request change;
        change.mutable_set_job_stability()->set_job_id("a");
        change.mutable_set_job_stability()->set_stable(i % 2 == 0);
        ASSERT_EQ(failure_of(cluster.call(leader, change)), std::nullopt);
    }
    EXPECT_EQ(failure_of(cluster.call(leader, events_of("Job", "*", start))), Errc::conflict);
}

TEST(Events, the_buffer_keeps_fewer_entries_than_its_size_if_they_are_huge) {
    state::EventLog log{100};
    const auto note = [&log](std::uint64_t index, std::size_t bytes) {
        state::Changes changes;
        changes.of<state::Jobs>().push_back(std::make_shared<schema::Job>());
        log.note(index, {}, std::move(changes), bytes);
    };
    constexpr std::size_t limit = state::EventLog::bytes_max;
    for (std::uint64_t index = 1; index <= 5; ++index) note(index, limit / 16);
    EXPECT_EQ(log.bytes(), state::EventLog::unread_bytes_max);
    log.set_subscribed(true);
    for (std::uint64_t index = 6; index <= 50; ++index) note(index, limit / 8);
    EXPECT_EQ(log.bytes(), limit);
    note(51, 2 * limit);
    EXPECT_EQ(log.bytes(), 2 * limit) << "the newest entry stays";
    note(52, 1);
    EXPECT_EQ(log.bytes(), 1U);
}

TEST(Purge, what_ran_on_a_purged_node_is_replaced) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    const auto add_node = [&](std::uint8_t number) {
        (void)cluster.call(leader, register_node(number));
        (void)cluster.call(leader, node_status(number, "ready"));
    };
    const auto placed = [&] { return cluster.call(leader, read_allocations("a")).allocations(); };
    add_node(1);
    (void)cluster.call(leader, register_job(service_job("a", 1)));
    ASSERT_TRUE(cluster.run_until([&] { return placed().allocations_size() == 1; }));
    add_node(2);
    schema::Request purge;
    purge.set_purge_node(node_id(1).raw());
    EXPECT_EQ(cluster.call(leader, purge).node_written().evaluation_ids_size(), 1);
    ASSERT_TRUE(cluster.run_until([&] { return placed().allocations_size() == 2; }, 5s));
    EXPECT_EQ(placed().allocations(0).client_status(), "lost");
    EXPECT_EQ(failure_of(cluster.call(leader, purge)), Errc::not_found);
}

TEST(AutopilotSettings, stored_settings_apply_and_every_server_reports_the_leaders_view) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    cluster.run_for(3s);
    schema::Request health;
    health.mutable_autopilot_health();
    EXPECT_EQ(cluster.call(cluster.follower(), health).autopilot_health().failure_tolerance(), 1);

    schema::Request read;
    read.mutable_query()->mutable_autopilot_configuration();
    schema::Request write;
    schema::AutopilotChange& change = *write.mutable_change_autopilot();
    *change.mutable_configuration() = cluster.call(leader, read).autopilot_configuration();
    ASSERT_TRUE(change.configuration().cleanup_dead_servers());
    change.mutable_configuration()->set_cleanup_dead_servers(false);
    change.set_enforce_index(true);
    change.set_modify_index(change.configuration().modify_index());
    EXPECT_EQ(failure_of(cluster.call(leader, write)), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(leader, write)), Errc::conflict);

    cluster.crash(cluster.follower());
    cluster.run_for(3min);
    const schema::AutopilotHealth after = cluster.call(leader, health).autopilot_health();
    EXPECT_EQ(after.servers_size(), 3);
    EXPECT_FALSE(after.healthy());
    EXPECT_EQ(after.failure_tolerance(), 0);
}

}  // namespace
}  // namespace drover::server
