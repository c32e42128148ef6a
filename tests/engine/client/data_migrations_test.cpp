// Tests the migration of ephemeral disk data from the previous allocation's node.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

class DataMovesTest : public testing::Test {
protected:
    void SetUp() override {
        host.advance(seconds{1});
        schema::Allocation& before = host.elsewhere[id_of(1)];
        before.set_id(id_of(1).raw());
        before.set_node_id(id_of(201).raw());
        before.set_client_status("complete");
        before.add_task_states()->set_state("dead");
    }
    void place_heir() {
        JobSpec spec;
        spec.migrate = spec.sticky = true;
        host.place(2, spec).set_previous_allocation(id_of(1).raw());
        host.publish();
        host.advance(seconds{2});
    }
    // Returns the message of the last "Data Migration" event.
    [[nodiscard]] std::string last_word() const {
        std::string text;
        const auto state = host.task_state(2, "web");
        for (const auto& event : state.events()) {
            if (event.type() == "Data Migration") text = event.display_message();
        }
        return text;
    }
    schema::Allocation& before() { return host.elsewhere.at(id_of(1)); }

    ScriptedHost host;
};

TEST_F(DataMovesTest, data_arrives_before_the_tasks_start) {
    place_heir();
    const auto& asked = host.last<FetchData>();
    EXPECT_EQ(asked.allocation, id_of(2));
    EXPECT_EQ(asked.previous, id_of(1));
    EXPECT_EQ(asked.node, id_of(201));
    EXPECT_EQ(host.last<PrepareGround>().heir_of, id_of(1));
    EXPECT_TRUE(host.runs(2, "web"));
    EXPECT_TRUE(last_word().ends_with("3 MiB")) << last_word();
    host.restart_agent();
    host.advance(seconds{5});
    EXPECT_EQ(host.count<FetchData>(), 1);
}

TEST_F(DataMovesTest, waits_until_the_previous_tasks_have_ended) {
    before().set_client_status("running");
    place_heir();
    EXPECT_EQ(host.count<FetchData>(), 0);
    EXPECT_TRUE(last_word().starts_with("Waits for the end")) << last_word();
    before().set_client_status("failed");
    before().mutable_task_states(0)->set_state("running");  // still cleaning up
    host.advance(seconds{5});
    EXPECT_EQ(host.count<FetchData>(), 0);
    before().mutable_task_states(0)->set_state("dead");
    host.advance(seconds{5});
    EXPECT_EQ(host.count<FetchData>(), 1);
    EXPECT_TRUE(host.runs(2, "web"));
}

TEST_F(DataMovesTest, does_not_wait_for_a_lost_allocation) {
    before().set_client_status("lost");
    place_heir();
    EXPECT_TRUE(host.runs(2, "web"));
    EXPECT_EQ(host.count<FetchData>(), 0);
    EXPECT_TRUE(last_word().starts_with("Starts without the data")) << last_word();
}

TEST_F(DataMovesTest, gives_up_when_the_source_node_goes_down) {
    host.transfer = ScriptedHost::Transfer::holds;
    place_heir();
    EXPECT_FALSE(host.runs(2, "web"));
    host.fetching.clear();
    host.happened.emplace_back(DataFetchFailed{id_of(2), "connection lost", false});
    host.advance(Duration{});
    host.other_node_status = "down";
    host.advance(seconds{10});
    EXPECT_TRUE(host.runs(2, "web"));
    EXPECT_TRUE(last_word().ends_with("its node does not answer")) << last_word();
}

TEST_F(DataMovesTest, a_stalled_transfer_times_out) {
    host.transfer = ScriptedHost::Transfer::holds;
    place_heir();
    host.advance(minutes{9});
    host.happened.emplace_back(DataProgress{id_of(2), 50U << 20U});
    host.advance(minutes{9});
    EXPECT_FALSE(host.runs(2, "web")) << "it went on in between";
    EXPECT_TRUE(last_word().ends_with("50 MiB have arrived")) << last_word();
    host.happened.emplace_back(DataProgress{id_of(2), 50U << 20U});
    host.advance(minutes{2});
    EXPECT_TRUE(host.runs(2, "web"));
    EXPECT_EQ(host.count<AbandonData>(), 1);
}

TEST_F(DataMovesTest, retries_after_a_broken_connection_but_not_after_a_rejection) {
    host.transfer = ScriptedHost::Transfer::breaks;
    place_heir();
    EXPECT_FALSE(host.runs(2, "web"));
    EXPECT_GT(host.count<FetchData>(), 1);
    host.transfer = ScriptedHost::Transfer::refused;
    host.advance(minutes{1});
    EXPECT_TRUE(host.runs(2, "web"));
    EXPECT_TRUE(last_word().ends_with("the line is cut")) << last_word();
}

TEST_F(DataMovesTest, starts_over_after_an_agent_restart) {
    host.transfer = ScriptedHost::Transfer::holds;
    place_heir();
    host.restart_agent();
    host.transfer = ScriptedHost::Transfer::arrives;
    host.advance(seconds{5});
    EXPECT_EQ(host.count<FetchData>(), 2);
    EXPECT_TRUE(host.runs(2, "web"));
}

TEST_F(DataMovesTest, is_cancelled_when_the_allocation_is_stopped) {
    host.transfer = ScriptedHost::Transfer::holds;
    place_heir();
    host.want_stopped(2);
    host.publish();
    host.advance(seconds{5});
    EXPECT_TRUE(host.fetching.empty());
    EXPECT_EQ(host.reported(2), "complete");
    EXPECT_EQ(host.count<PrepareGround>(), 0);
}

}  // namespace
}  // namespace drover::client
