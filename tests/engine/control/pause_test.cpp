// What a pause of evaluations does to the one that is being planned.
#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "engine/scheduler/plan.hpp"
#include "engine/schema/scheduler_configuration.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

TEST(Pause, a_plan_that_comes_too_late_places_nothing_and_is_made_again_afterwards) {
    Harness harness;
    harness.add_nodes(1);
    harness.register_job(make_job("web", 2));
    harness.add_evaluation("web");
    state::State state = state::State::fork(harness.view());
    const Moment moment{Instant{}, harness.wall};
    Leader leader{Config{}, state::StateConfig{}, Prng{1}, state.view(), moment};
    const auto apply = [&](const EntryPtr& entry) {
        const std::uint64_t index = state.view().applied_index() + 1;
        leader.proposed(index, entry);
        const auto result = state.apply(index, *entry);
        ASSERT_EQ(result.outcome, state::Applied::done) << result.error.message;
        leader.applied(index, *entry, result, state.view(), moment);
    };
    const auto pause = [&](bool paused) {
        auto entry = std::make_shared<schema::Entry>();
        entry->mutable_change_scheduler_configuration()
            ->mutable_configuration()
            ->set_pause_eval_broker(paused);
        apply(entry);
    };
    const auto compute = [&](const PlanWanted& wanted) {
        leader.plan_computed(
            wanted.work,
            std::make_shared<const schema::SchedulerOutput>(scheduler::plan(
                wanted.view, *wanted.evaluation, {.wall = wanted.wall, .seed = wanted.seed})));
    };
    const Orders first = leader.work(state.view(), moment);
    ASSERT_TRUE(first.plan);
    pause(true);
    compute(*first.plan);
    EXPECT_TRUE(leader.work(state.view(), moment).empty());

    pause(false);
    const Orders second = leader.work(state.view(), moment);
    ASSERT_TRUE(second.plan);
    EXPECT_EQ(second.plan->evaluation->id(), first.plan->evaluation->id());
    compute(*second.plan);
    for (const EntryPtr& entry : leader.work(state.view(), moment).proposals) apply(entry);
    EXPECT_EQ(state.view().usage(node_id(1)).allocations, 2);
}

}  // namespace
}  // namespace drover::control
