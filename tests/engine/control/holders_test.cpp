// Tests what waits for a stopped allocation on the servers, and when the leader fences one.
#include <gtest/gtest.h>

#include "engine/control/watchers/fences.hpp"
#include "engine/control/watchers/periodic.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/start_waits.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

// The job runs on node 0, and has been purged and registered again for node 1.
class Holders : public ::testing::Test {
protected:
    void hand_over(Duration stop_on_client_after) {
        auto job = make_job("db", 1);
        job.set_parent_id("nightly");
        group_of(job).mutable_disconnect()->set_stop_on_client_after(stop_on_client_after.count());
        harness_.add(make_node(0));
        harness_.run(job);
        first_ = harness_.live("db").front()->id;
        harness_.add(make_node(1));
        harness_.set_eligibility(0, "ineligible");
        harness_.deregister("db", true);
        job.clear_parent_id();
        harness_.run(job);
    }

    [[nodiscard]] std::string reason() const {
        const auto wait = state::start_wait(harness_.view(), *harness_.live("db").front());
        return wait ? wait->reason() : "";
    }

    // Returns how many entries the leader has proposed.
    std::size_t work(Fences& fences, Duration elapsed) {
        const auto entries = fences.work(harness_.view(), Instant{elapsed}, {harness_.wall, prng_});
        for (const EntryPtr& entry : entries) harness_.apply(*entry);
        return entries.size();
    }

    Harness harness_;
    Prng prng_{1};
    Uuid first_;
};

TEST_F(Holders, ASuccessorWaitsUntilTheNodeIsGivenUp) {
    hand_over({});
    EXPECT_EQ(reason(),
              "waits for allocation " + first_.text().substr(0, 8) + " to end on node node-0");
    harness_.set_status(0, "disconnected");
    EXPECT_EQ(reason(), "");
}

TEST_F(Holders, APurgedLaunchOverlapsUntilItsEnd) {
    hand_over({});
    EXPECT_TRUE(has_running_launch(harness_.view(), make_job("nightly", 1)));
    EXPECT_FALSE(has_running_launch(harness_.view(), make_job("weekly", 1)));
    harness_.set_status(0, "down");
    EXPECT_FALSE(has_running_launch(harness_.view(), make_job("nightly", 1)));
}

TEST_F(Holders, AFenceCountsFromTheEndOfTheLatestLease) {
    hand_over(minute);
    harness_.set_status(0, "down");
    Fences fences{Config{}};
    fences.take_over(harness_.view(), Instant{}, Instant{30 * second});
    harness_.wall = harness_.wall + 60 * minute;
    EXPECT_EQ(work(fences, 94 * second), 0U);
    fences.extend_lease(node_id(0), Instant{100 * second});
    EXPECT_EQ(work(fences, 164 * second), 0U);
    EXPECT_TRUE(reason().ends_with("`drover node fence " + node_id(0).text() + "`"));
    EXPECT_EQ(work(fences, 165 * second), 1U);
    EXPECT_EQ(reason(), "");
    EXPECT_EQ(work(fences, 170 * second), 0U);
    EXPECT_FALSE(fences.next_deadline());
}

TEST_F(Holders, ANodeInContactIsNeverFencedWhileItStops) {
    hand_over(minute);
    Fences fences{Config{}};
    fences.take_over(harness_.view(), Instant{}, Instant{});
    EXPECT_EQ(work(fences, 600 * minute), 0U);
    EXPECT_NE(reason(), "");
}

TEST_F(Holders, OnlyAnOldNodeIsFencedAfterItsReturn) {
    hand_over(minute);
    harness_.set_status(0, "down");
    harness_.report(harness_.view().allocation(first_), "lost",
                    [](schema::Allocation& report) { report.clear_task_states(); });
    const auto fences_after_return = [&](const std::string& release) {
        schema::Node node = make_node(0);
        schema::set_attributes(node, {{schema::release_attribute, release}});
        harness_.add(node);
        harness_.set_status(0, "ready");
        Fences fences{Config{}};
        fences.take_over(harness_.view(), Instant{}, Instant{});
        return work(fences, 600 * minute);
    };
    EXPECT_EQ(fences_after_return("0.5.0"), 0U);
    EXPECT_EQ(fences_after_return("0.10.0"), 0U);
    EXPECT_EQ(fences_after_return("0.4.0"), 1U);
}

}  // namespace
}  // namespace drover::control
