// What may be forgotten, when, and how the leader goes about it.
#include "engine/control/watchers/garbage.hpp"

#include <gtest/gtest.h>

#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "tests/engine/control/led.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::control {
namespace {

using namespace std::chrono_literals;
using namespace state::testing;

// A job whose one evaluation is complete and whose one allocation has ended so.
void run_to_its_end(World& world, schema::Job job, std::uint32_t number,
                    const std::string& client_status = "complete") {
    const std::string id = job.id();
    const std::string type = job.type();
    world.register_job(std::move(job), number);
    schema::Allocation allocation = make_allocation(number, id);
    allocation.set_eval_id(evaluation_id(number).raw());
    world.place(std::move(allocation));
    world.report(number, client_status);
    schema::Evaluation done = make_evaluation(number, id, "complete");
    done.set_type(type);
    world.evaluate(std::move(done));
}

schema::Reaping all_of(const state::StateView& view, const GarbageAges& ages, WallTime wall) {
    GarbageWalk walk;
    schema::Reaping reaping;
    collect_garbage(view, ages, wall, 1'000'000, walk, reaping);
    EXPECT_EQ(walk.stage, GarbageWalk::Stage::over);
    return reaping;
}

std::vector<std::string> jobs_of(const schema::Reaping& reaping) {
    std::vector<std::string> jobs;
    for (const auto& one : reaping.jobs()) jobs.push_back(one.job_id());
    return jobs;
}

using Names = std::vector<std::string>;

TEST(Garbage, jobs_go_that_nobody_can_start_again) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    run_to_its_end(world, make_job("done", 1, "batch"), 1);
    run_to_its_end(world, make_job("ended-service"), 2);
    run_to_its_end(world, make_job("stopped-service"), 3);
    world.must(entries::job_stop("stopped-service"));
    schema::Job parent = make_job("parent", 1, "batch");
    parent.mutable_periodic()->set_enabled(true);
    world.register_job(parent);
    parent.set_id("stopped-parent");
    world.register_job(parent);
    world.must(entries::job_stop("stopped-parent"));
    run_to_its_end(world, make_job("tagged", 1, "batch"), 4);
    schema::Entry tag;
    tag.mutable_tag_job_version()->set_namespace_("default");
    tag.mutable_tag_job_version()->set_job_id("tagged");
    tag.mutable_tag_job_version()->mutable_tag()->set_name("golden");
    world.must(tag);
    const WallTime now{world.wall_ns};
    EXPECT_EQ(jobs_of(all_of(world.state.view(), {}, now)),
              (Names{"done", "stopped-parent", "stopped-service"}));
    EXPECT_EQ(jobs_of(all_of(world.state.view(), {.job = 1h}, now)), Names{});
    EXPECT_EQ(jobs_of(all_of(world.state.view(), {.job = 1h}, now + 1h)),
              (Names{"done", "stopped-parent", "stopped-service"}));
}

TEST(Garbage, a_job_stays_while_anything_of_it_may_be_asked_for) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    world.register_job(make_job("done", 1, "batch"), 1);
    world.wall_ns += Duration{5h}.count();
    run_to_its_end(world, make_job("done", 1, "batch"), 1);
    const WallTime now{world.wall_ns};
    const GarbageAges ages{.job = 4h, .evaluation = 1h};
    EXPECT_EQ(jobs_of(all_of(world.state.view(), ages, now + 3h)), Names{})
        << "it was submitted long ago, and has ended just now";
    EXPECT_EQ(jobs_of(all_of(world.state.view(), ages, now + 4h)), Names{"done"});
    world.evaluate(make_evaluation(9, "done", "pending"));
    EXPECT_EQ(jobs_of(all_of(world.state.view(), {}, now + 1h)), Names{});
}

TEST(Garbage, evaluations_go_with_their_allocations_once_nothing_can_come_of_them) {
    struct Row {
        const char* why;
        const char* type;
        const char* evaluation;
        const char* client;
        bool stopped;  // the allocation
        bool goes;
    };
    const Row rows[]{
        {"nothing is left of it", "service", "complete", "complete", false, true},
        {"it is still to be done", "service", "pending", "complete", false, false},
        {"it waits for room", "service", "blocked", "complete", false, false},
        {"it failed for good", "service", "failed", "complete", false, true},
        {"what came of it runs", "service", "complete", "running", false, false},
        {"its end was ordered and has not come", "service", "complete", "running", true, false},
        {"what failed may be placed anew", "service", "complete", "failed", false, false},
        {"nobody wants what failed", "service", "complete", "failed", true, true},
        {"a batch job would run again", "batch", "complete", "complete", false, false},
        {"a sysbatch job would run again", "sysbatch", "complete", "complete", false, false},
    };
    for (const Row& row : rows) {
        World world;
        world.register_node(1);
        schema::Job job = make_job("a", 1, row.type);
        job.mutable_task_groups(0)->mutable_reschedule_policy()->set_unlimited(true);
        // Another allocation keeps the job alive.
        world.register_job(job, 2);
        schema::Allocation other = make_allocation(2, "a");
        other.set_eval_id(evaluation_id(2).raw());
        world.place(std::move(other));
        schema::Allocation allocation = make_allocation(1, "a");
        allocation.set_eval_id(evaluation_id(1).raw());
        world.place(std::move(allocation));
        world.report(1, row.client);
        if (row.stopped) world.stop(1);
        schema::Evaluation evaluation = make_evaluation(1, "a", row.evaluation);
        evaluation.set_type(row.type);
        world.evaluate(std::move(evaluation));
        const schema::Reaping reaping = all_of(world.state.view(), {}, WallTime{world.wall_ns});
        EXPECT_EQ(reaping.evaluation_ids_size(), row.goes ? 1 : 0) << row.why;
        EXPECT_EQ(reaping.allocation_ids_size(), row.goes ? 1 : 0) << row.why;
    }
}

TEST(Garbage, work_that_is_done_stays_as_long_as_it_need_not_be_done_again) {
    for (const bool other_work : {false, true}) {
        World world;
        world.register_node(1);
        run_to_its_end(world, make_job("a", 1, "batch"), 1);
        schema::Job next = make_job("a", 2, "batch");
        if (other_work) next.mutable_task_groups(0)->mutable_tasks(0)->set_user("another");
        world.register_job(next, 2);
        schema::Allocation more = make_allocation(2, "a");
        more.set_eval_id(evaluation_id(2).raw());
        world.place(std::move(more));
        const schema::Reaping reaping = all_of(world.state.view(), {}, WallTime{world.wall_ns});
        EXPECT_EQ(reaping.allocation_ids_size(), other_work ? 1 : 0);
    }
}

TEST(Garbage, what_is_missed_stays_while_a_rollout_rests) {
    for (const char* status : {"paused", "failed", "successful"}) {
        World world;
        world.register_node(1);
        world.register_job(make_job("a", 2), 1);
        schema::Deployment deployment;
        deployment.set_id(deployment_id(1).raw());
        deployment.set_namespace_("default");
        deployment.set_job_id("a");
        deployment.set_status(status);
        for (const std::uint32_t number : {1U, 2U}) {
            schema::Allocation allocation = make_allocation(number, "a");
            allocation.set_deployment_id(deployment.id());
            allocation.set_eval_id(evaluation_id(number).raw());
            world.place(std::move(allocation), number == 1 ? &deployment : nullptr);
        }
        world.report(2, "running");
        world.stop(1, "lost");
        world.evaluate(make_evaluation(1, "a", "complete"));
        const auto reaping = all_of(world.state.view(), {}, WallTime{world.wall_ns});
        EXPECT_EQ(reaping.allocation_ids_size(), status == std::string{"successful"} ? 1 : 0)
            << status;
    }
}

TEST(Garbage, nodes_and_deployments_go_when_they_are_over_and_empty) {
    World world;
    world.register_node(1);
    world.register_job(make_job("a", 1), 1);
    schema::Deployment deployment;
    deployment.set_id(deployment_id(1).raw());
    deployment.set_namespace_("default");
    deployment.set_job_id("a");
    deployment.set_status("running");
    schema::Allocation allocation = make_allocation(1, "a");
    allocation.set_deployment_id(deployment.id());
    world.place(std::move(allocation), &deployment);
    const auto gone = [&](Duration age) {
        const auto reaping = all_of(world.state.view(), {.deployment = age, .node = age},
                                    WallTime{world.wall_ns} + 1h);
        return std::pair{reaping.deployment_ids_size(), reaping.node_ids_size()};
    };
    schema::Entry down, failed;
    down.mutable_change_node_status()->set_node_id(node_id(1).raw());
    down.mutable_change_node_status()->set_status("down");
    world.must(down);
    failed.mutable_change_deployment()->mutable_status()->set_deployment_id(deployment.id());
    failed.mutable_change_deployment()->mutable_status()->set_status("failed");
    EXPECT_EQ(gone({}), (std::pair{0, 0})) << "its allocation is not known to be lost yet";
    world.must(failed);
    EXPECT_EQ(gone({}), (std::pair{0, 0}));
    world.stop(1, "lost");
    EXPECT_EQ(gone(2h), (std::pair{0, 0})) << "not yet";
    EXPECT_EQ(gone({}), (std::pair{1, 1}));
}

TEST(Garbage, a_job_that_was_registered_again_is_not_purged) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    run_to_its_end(world, make_job("done", 1, "batch"), 1);
    schema::Entry reap;
    *reap.mutable_reap() = all_of(world.state.view(), {}, WallTime{world.wall_ns});
    ASSERT_EQ(reap.reap().jobs_size(), 1);
    world.register_job(make_job("done", 2, "batch"), 2);
    world.must(reap);
    EXPECT_TRUE(world.state.view().job(job_key("done")));
}

TEST(Garbage, below_the_second_level_no_job_is_purged) {
    World world;
    world.register_node(1);
    run_to_its_end(world, make_job("done", 1, "batch"), 1);
    EXPECT_EQ(jobs_of(all_of(world.state.view(), {}, WallTime{world.wall_ns})), Names{});
}

TEST(Garbage, a_purged_child_is_counted_no_more) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    schema::Job parent = make_job("parent", 1, "batch");
    parent.mutable_parameterized_job();
    world.register_job(parent);
    schema::Job child = make_job("parent/dispatch-1", 1, "batch");
    child.set_parent_id("parent");
    child.set_dispatched(true);
    run_to_its_end(world, child, 1);
    const auto children = [&] {
        return world.state.view().job_summary(job_key("parent"))->children();
    };
    EXPECT_EQ(children().dead(), 1);
    schema::Entry reap;
    *reap.mutable_reap() = all_of(world.state.view(), {}, WallTime{world.wall_ns});
    EXPECT_EQ(jobs_of(reap.reap()), Names{"parent/dispatch-1"});
    world.must(reap);
    EXPECT_FALSE(world.state.view().job(job_key("parent/dispatch-1")));
    EXPECT_EQ(children().dead(), 0);
}

// However small the looks are: together they find what one look over everything finds.
TEST(Garbage, small_looks_find_what_a_large_one_finds) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    for (std::uint32_t number = 1; number <= 40; ++number) {
        const bool ends = number % 3 != 0;
        run_to_its_end(world, make_job("j" + std::to_string(number), 1, "batch"), number,
                       ends ? "complete" : "running");
    }
    const WallTime wall{world.wall_ns};
    const schema::Reaping whole = all_of(world.state.view(), {}, wall);
    EXPECT_EQ(whole.jobs_size(), 27);
    for (const std::size_t rows : {1U, 2U, 7U}) {
        GarbageWalk walk;
        schema::Reaping parts;
        std::size_t looks = 0;
        while (walk.stage != GarbageWalk::Stage::over) {
            collect_garbage(world.state.view(), {}, wall, rows, walk, parts);
            ASSERT_LT(++looks, 1000U);
        }
        EXPECT_EQ(parts.SerializeAsString(), whole.SerializeAsString()) << rows;
    }
}

TEST(Garbage, an_operators_wish_takes_everything_that_is_over_in_one_go) {
    World world;
    world.must(entries::level_change(2));
    world.register_node(1);
    for (std::uint32_t number = 1; number <= 30; ++number) {
        run_to_its_end(world, make_job("j" + std::to_string(number), 1, "batch"), number);
    }
    world.must(entries::node_status_change(node_id(1), "down"));
    testing::Led led{world.state.view()};
    led.pass_time(1h);  // after all of that
    const auto entry = collect_everything(led.view(), {testing::Led::start + 1h, led.ids()},
                                          std::make_shared<schema::Entry>());
    EXPECT_TRUE(entry->reap().everything());
    EXPECT_EQ(entry->level(), 2U);
    led.apply(*entry);
    for (int step = 0; step < 20; ++step) {
        led.pass_time(50ms);
        led.settle();
    }
    const auto view = led.view();
    EXPECT_EQ(view.jobs().begin(), view.jobs().end());
    EXPECT_EQ(view.evaluations().begin(), view.evaluations().end());
    EXPECT_EQ(view.allocations().begin(), view.allocations().end());
    EXPECT_EQ(view.node_count(), 0U);
}

TEST(Garbage, a_restoration_that_nobody_ends_is_forgotten_after_an_hour) {
    World world;
    world.must(entries::level_change(3));
    schema::Entry piece;
    piece.mutable_stage_restoration()->mutable_part()->add_sections()->set_name("jobs");
    world.must(piece);
    const state::StateView view = world.state.view();
    const WallTime staged{view.find<state::RestorationPieces>(0)->staged_at_ns()};
    EXPECT_FALSE(all_of(world.state.view(), {}, staged + 59min).restoration());
    schema::Entry reap;
    *reap.mutable_reap() = all_of(world.state.view(), {}, staged + 1h);
    EXPECT_TRUE(reap.reap().restoration());
    world.must(reap);
    EXPECT_TRUE(world.state.view().tables().of<state::RestorationPieces>().empty());
}

}  // namespace
}  // namespace drover::control
