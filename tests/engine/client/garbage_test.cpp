// Tests the client's garbage collection of ended allocations.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

// Runs allocations 1 to `count` and ends them in that order.
void end_some(ScriptedHost& host, int count) {
    JobSpec spec;
    spec.attempts = 0;
    for (int number = 1; number <= count; ++number) host.place_and_run(number, spec);
    for (int number = 1; number <= count; ++number) {
        host.exit(number, "web", {.exit_code = 1});
        host.advance(minutes{1});
    }
}

TEST(Garbage, a_full_disk_takes_the_oldest_ended_allocations_first) {
    ScriptedHost host;
    end_some(host, 4);
    host.place_and_run(5, {});
    ASSERT_EQ(host.directories.size(), 5U);
    host.happened.emplace_back(DisksMeasured{.used_percent = 101, .inodes_percent = 5});
    host.advance(minutes{1});
    EXPECT_EQ(host.directories, (std::set<Uuid>{id_of(3), id_of(4), id_of(5)}));
    host.happened.emplace_back(DisksMeasured{.used_percent = 99, .inodes_percent = 99});
    host.advance(minutes{1});
    EXPECT_EQ(host.directories.size(), 3U);
    EXPECT_TRUE(host.runs(5, "web"));
}

TEST(Garbage, the_limit_of_ended_allocations_holds_once_their_end_is_reported) {
    Config config;
    config.ended_max = 2;
    ScriptedHost host{config};
    JobSpec spec;
    spec.attempts = 0;
    for (int number = 1; number <= 5; ++number) host.place_and_run(number, spec);
    for (int number = 1; number <= 4; ++number) {
        host.exit(number, "web", {.exit_code = 1});
        host.advance(seconds{1});
    }
    EXPECT_EQ(host.directories, (std::set<Uuid>{id_of(3), id_of(4), id_of(5)}));
}

// Ends an allocation with data to migrate, on a node that keeps no ended allocations.
class GarbageWithData : public testing::Test {
protected:
    void SetUp() override {
        host.config.ended_max = 0;
        host.restart_agent();
        JobSpec spec;
        spec.migrate = spec.sticky = true;
        host.place_and_run(1, spec);
        host.want_stopped(1);
        stopped = host.placed.at(id_of(1));
        host.publish();
    }
    bool has_data_after(Duration time) {
        host.advance(time);
        return host.directories.contains(id_of(1));
    }

    ScriptedHost host;
    schema::Allocation& stopped = host.elsewhere[id_of(1)];  // as the servers show it
};

TEST_F(GarbageWithData, goes_at_once_if_no_replacement_will_come) {
    EXPECT_FALSE(has_data_after(seconds{2}));
}

TEST_F(GarbageWithData, waits_ten_minutes_for_a_replacement_to_be_placed) {
    stopped.mutable_desired_transition()->set_migrate(true);
    EXPECT_TRUE(has_data_after(minutes{9}));
    EXPECT_FALSE(has_data_after(minutes{2}));
}

TEST_F(GarbageWithData, stays_until_the_replacement_builds_its_directory) {
    stopped.set_next_allocation(id_of(2).raw());
    schema::Allocation& replacement = host.elsewhere[id_of(2)];
    replacement.set_desired_status("run");
    replacement.set_client_status("pending");
    EXPECT_TRUE(has_data_after(minutes{12}));
    replacement.add_task_states()->add_events()->set_type("Task Setup");
    EXPECT_FALSE(has_data_after(seconds{2}));
}

TEST(Garbage, sticky_data_stays_until_the_replacement_takes_it) {
    JobSpec spec;
    spec.sticky = true;
    spec.attempts = 0;
    ScriptedHost host;
    host.place_and_run(1, spec);
    host.exit(1, "web", {.exit_code = 1});
    host.advance(minutes{1});
    host.disk = ScriptedHost::Disk::holds;
    host.place(2, spec);
    host.placed.at(id_of(2)).set_previous_allocation(id_of(1).raw());
    host.publish();
    host.happened.emplace_back(GarbageAsked{AskId{3}});
    host.advance(seconds{1});
    EXPECT_TRUE(host.directories.contains(id_of(1)));
    host.disk = ScriptedHost::Disk::answers;
    host.finish_write(true);
    host.advance(seconds{5});
    EXPECT_EQ(host.last<PrepareGround>().heir_of, id_of(1));
    EXPECT_TRUE(host.runs(2, "web"));
}

TEST(Garbage, an_allocation_stays_until_its_end_is_reported) {
    JobSpec spec;
    spec.attempts = 0;
    ScriptedHost host;
    end_some(host, 1);
    host.place_and_run(2, spec);
    host.reachable = false;
    host.exit(2, "web", {.exit_code = 1});
    host.advance(seconds{1});
    host.happened.emplace_back(GarbageAsked{AskId{3}});
    host.advance(seconds{1});
    EXPECT_EQ(host.directories, std::set<Uuid>{id_of(2)});
}

TEST(Garbage, a_running_allocation_cannot_be_collected) {
    ScriptedHost host;
    host.place_and_run(1, {});
    host.happened.emplace_back(GarbageAsked{AskId{3}, id_of(1)});
    host.advance(seconds{1});
    ASSERT_TRUE(host.last<Answer>().refusal.has_value());
    EXPECT_NE(host.last<Answer>().refusal->message.find("still runs"), std::string::npos);
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST(Garbage, a_collected_allocation_is_not_started_again) {
    ScriptedHost host;
    end_some(host, 1);
    host.happened.emplace_back(GarbageAsked{AskId{3}, id_of(1)});
    host.advance(minutes{1});
    host.publish();
    host.advance(minutes{1});
    EXPECT_TRUE(host.directories.empty());
    EXPECT_EQ(host.count<StartTask>(), 1);
}

TEST(Garbage, an_allocation_that_holds_more_than_it_asked_for_says_so_once) {
    ScriptedHost host;
    host.place_and_run(1, {});
    for (int i = 0; i < 3; ++i) {
        host.happened.emplace_back(DisksMeasured{.bytes = {{id_of(1), std::uint64_t{1} << 40}}});
        host.advance(minutes{1});
    }
    const auto types = host.event_types(1, "web");
    EXPECT_EQ(std::count(types.begin(), types.end(), "Disk Resources Exceeded"), 1);
}

}  // namespace
}  // namespace drover::client
