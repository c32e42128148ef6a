// What a pause of evaluations does to the one that is being planned.
#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/scheduler_configuration.pb.h"
#include "tests/engine/control/led.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

TEST(Pause, a_plan_that_comes_too_late_places_nothing_and_is_made_again_afterwards) {
    Harness harness;
    harness.add_nodes(1);
    harness.register_job(make_job("web", 2));
    harness.add_evaluation("web");
    testing::Led led{harness.view()};
    const auto pause = [&](bool paused) {
        schema::Entry entry;
        entry.mutable_change_scheduler_configuration()
            ->mutable_configuration()
            ->set_pause_eval_broker(paused);
        led.apply(entry);
    };
    const Orders first = led.work();
    ASSERT_TRUE(first.plan);
    pause(true);
    led.compute(*first.plan);
    EXPECT_TRUE(led.work().empty());

    pause(false);
    const Orders second = led.work();
    ASSERT_TRUE(second.plan);
    EXPECT_EQ(second.plan->evaluation->id(), first.plan->evaluation->id());
    led.compute(*second.plan);
    for (const EntryPtr& entry : led.work().proposals) led.apply_shared(entry);
    EXPECT_EQ(led.view().usage(node_id(1)).allocations, 2);
}

}  // namespace
}  // namespace drover::control
