// Tests the check that every pending item in the state has a reason and is tracked by the leader.
#include "sim/checks/liveness.hpp"

#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::sim {
namespace {

using namespace scheduler::testing;

// The fixture has two nodes, a running deployment and a pending evaluation.
class Waiting : public ::testing::Test {
protected:
    Waiting() {
        harness.add_nodes(2);
        harness.run(make_job("web", 2));
        store(harness.make_evaluation("web"));
    }
    void store(schema::Evaluation evaluation) {
        schema::Entry entry;
        *entry.mutable_upsert_evaluations()->add_evaluations() = std::move(evaluation);
        harness.apply(std::move(entry));
    }
    [[nodiscard]] control::Leader leader_of(const state::StateView& view) const {
        return {{}, {}, Prng{1}, view, {Instant{}, harness.wall}};
    }
    Harness harness;
};

TEST_F(Waiting, a_leader_built_from_the_state_tracks_every_item) {
    const control::Leader leader = leader_of(harness.view());
    EXPECT_TRUE(neglected(harness.view(), leader, 0).empty());
    EXPECT_TRUE(unexplained(harness.view(), 0).empty());
}

TEST_F(Waiting, items_that_the_leader_does_not_track_are_reported) {
    const control::Leader leader = leader_of(state::StateView{});
    const auto found = neglected(harness.view(), leader, 0);
    EXPECT_EQ(found.size(), 3U) << "an evaluation and two nodes";
    EXPECT_TRUE(neglected(harness.view(), leader, harness.view().applied_index()).empty())
        << "nothing has changed since";
}

TEST_F(Waiting, a_blocked_evaluation_without_a_reason_is_reported) {
    schema::Evaluation blocked = harness.make_evaluation("web");
    blocked.set_status("blocked");
    store(blocked);
    EXPECT_EQ(unexplained(harness.view(), 0).size(), 1U);
    blocked.set_status_description("created to place remaining allocations");
    store(blocked);
    EXPECT_TRUE(unexplained(harness.view(), 0).empty());
}

}  // namespace
}  // namespace drover::sim
