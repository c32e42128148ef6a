// What becomes of nodes that are not heard of, and of those that come back.
#include "engine/control/watchers/node_changes.hpp"

#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "tests/engine/control/led.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

schema::Job awaited_job() {
    auto job = make_job("api", 1);
    group_of(job).mutable_disconnect()->set_lost_after(hour.count());
    return job;
}

TEST(MissedHeartbeat, disconnects_a_node_while_one_of_its_allocations_is_waited_for) {
    struct Row {
        const char* why;
        std::function<void(schema::Job&)> wish;
        std::function<void(Harness&)> change;
        const char* status;
    };
    const auto as_it_is = [](schema::Job&) {};
    const auto running = [](Harness& harness) { harness.run_all("api"); };
    const Row rows[]{
        {"it runs", as_it_is, running, "disconnected"},
        {"nobody waits for it", [](auto& job) { group_of(job).clear_disconnect(); }, running,
         "down"},
        {"the older field",
         [](auto& job) {
             group_of(job).clear_disconnect();
             group_of(job).set_max_client_disconnect(hour.count());
         },
         running, "disconnected"},
        {"the block has the last word",
         [](auto& job) {
             group_of(job).mutable_disconnect()->set_lost_after(0);
             group_of(job).set_max_client_disconnect(hour.count());
         },
         running, "down"},
        {"it has ended", as_it_is,
         [](auto& harness) { harness.report(harness.live("api").at(0), "failed"); }, "down"},
        {"it is to stop", as_it_is,
         [](auto& harness) {
             harness.run_all("api");
             harness.deregister("api");
             harness.evaluate("api");
         },
         "down"},
        {"it has been unknown for a while", as_it_is,
         [](auto& harness) {
             harness.run_all("api");
             harness.set_status(1, "disconnected");
             harness.evaluate("api");
             harness.wall = harness.wall + hour / 2;
         },
         "disconnected"},
        {"and for too long", as_it_is,
         [](auto& harness) {
             harness.run_all("api");
             harness.set_status(1, "disconnected");
             harness.evaluate("api");
             harness.wall = harness.wall + hour;
         },
         "down"},
    };
    for (const auto& row : rows) {
        Harness harness;
        harness.add_nodes(1);
        auto job = awaited_job();
        row.wish(job);
        harness.run(job);
        row.change(harness);
        const auto view = harness.view();
        EXPECT_EQ(status_after_missed_heartbeat(view, *view.node(node_id(1)), harness.wall),
                  row.status)
            << row.why;
    }
}

TEST(MissedHeartbeat, of_a_node_that_is_waited_for_is_written_once) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(awaited_job());
    harness.run_all("api");
    testing::Led led{harness.view()};
    const auto node = [&] { return led.view().node(node_id(1)); };
    while (node()->status() == "ready") {
        led.pass_time(minute);
        led.settle();
    }
    ASSERT_EQ(node()->status(), "disconnected");
    const auto written = node()->modify_index();
    for (int minutes = 0; minutes < 50; ++minutes) {
        led.pass_time(minute);
        led.settle();
    }
    EXPECT_EQ(node()->modify_index(), written) << "nothing new was learned";
    for (int minutes = 0; minutes < 20; ++minutes) {
        led.pass_time(minute);
        led.settle();
    }
    EXPECT_EQ(node()->status(), "down");
}

TEST(ReturningNode, takes_new_work_once_its_client_has_told_how_the_old_stands) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(awaited_job());
    harness.run_all("api");
    const auto granted = [&] {
        const auto view = harness.view();
        return granted_status(view, *view.node(node_id(1)), "ready");
    };
    harness.set_status(1, "disconnected");
    EXPECT_EQ(granted(), "initializing");
    harness.set_status(1, "initializing");
    EXPECT_EQ(granted(), "initializing") << "it has something there and has not said a word";
    harness.run_all("api");
    EXPECT_EQ(granted(), "ready");
}

}  // namespace
}  // namespace drover::control
