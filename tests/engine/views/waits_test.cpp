// Tests what a wait says, and since when a job is down. The simulator's checks `missing-work` and
// `remedy` test that no wait is missing, and that its command ends it.
#include "engine/state/features.hpp"
#include "engine/views/waits/remedies.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/views/fixture.hpp"

namespace drover::views::testing {
namespace {

using Lines = std::vector<std::string>;
using state::testing::allocation_id;

constexpr std::int64_t one_second = 1'000'000'000;

class Waits : public ::testing::Test {
protected:
    void register_shop(int count, bool has_poststop = false) {
        for (const std::uint32_t node : {1U, 2U}) world_.register_node(node);
        schema::Job job = state::testing::make_job("shop", count);
        schema::TaskGroup& group = *job.mutable_task_groups(0);
        group.set_shutdown_delay(90 * one_second);
        group.mutable_migrate()->set_max_parallel(1);
        group.mutable_tasks(0)->set_kill_timeout(5 * one_second);
        if (has_poststop) {
            schema::Task& tidy = *group.add_tasks();
            tidy.set_name("tidy");
            tidy.mutable_lifecycle()->set_hook("poststop");
        }
        world_.register_job(job);
    }

    void place(std::uint32_t number, int index, std::uint32_t node = 1) {
        auto allocation = state::testing::make_allocation(number, "shop", node);
        allocation.set_name("shop.web[" + std::to_string(index) + "]");
        world_.place(allocation);
    }

    // Each task is given by its name and its state.
    void report(std::uint32_t number, const std::string& status, const Parameters& tasks,
                std::optional<bool> checks_pass = std::nullopt) {
        schema::Allocation update;
        update.mutable_deployment_status()->set_healthy(true);
        for (const auto& [name, state] : tasks) {
            schema::TaskState& task = *update.add_task_states();
            task.set_task(name);
            task.set_state(state);
            task.set_started_at(1);
            task.set_failed(status == "failed");
            if (state == "dead") task.set_finished_at(now());
        }
        if (checks_pass) {
            schema::CheckResults& results = *update.mutable_check_results();
            results.set_pass(*checks_pass);
            results.set_has_passed(*checks_pass);
            results.set_failing(*checks_pass ? "" : "check \"ready\"");
            results.set_since(now());
        }
        world_.report(number, status, update);
    }

    void run(std::uint32_t number, int index, std::uint32_t node = 1) {
        place(number, index, node);
        report(number, "running", {{"server", "running"}});
    }

    [[nodiscard]] std::int64_t now() const { return world_.wall_ns; }
    [[nodiscard]] Json waits(const Parameters& parameters = {}) const {
        return read_view(world_, "waits", parameters);
    }
    [[nodiscard]] std::int64_t of_row(std::string_view field) const {
        return *read_view(world_, "job", {{"id", "shop"}}).find("Row")->find(field)->integer();
    }
    [[nodiscard]] World& world() { return world_; }

private:
    World world_;
};

TEST_F(Waits, AJobThatServesHasNone) {
    register_shop(1);
    run(1, 0);
    EXPECT_EQ(column(waits(), "Rows", "Kind"), Lines{});
    EXPECT_EQ(of_row("Serving"), 1);
    EXPECT_EQ(of_row("DownSince"), 0);
}

TEST_F(Waits, AStartNamesThePoststopTaskOfItsPredecessorAndTheCommand) {
    register_shop(1, true);
    run(1, 0);
    world().stop(1);
    report(1, "running", {{"server", "dead"}, {"tidy", "running"}});
    place(2, 0, 2);
    const Json found = waits({{"state", "predecessor"}});
    EXPECT_TRUE(column(found, "Rows", "Reason")
                    .at(0)
                    .ends_with("its poststop task \"tidy\" has not ended"));
    EXPECT_EQ(column(found, "Rows", "Command"),
              Lines{"drover alloc stop -force " + allocation_id(1).text()});
    EXPECT_EQ(*found.find("Rows")->array()->at(0).find("Until")->integer(), 0);
}

TEST_F(Waits, AStopEndsAfterItsDelayAndItsTimeoutAtMost) {
    register_shop(1);
    run(1, 0);
    world().stop(1);
    const Json found = waits({{"state", "stop"}});
    const Json& stop = found.find("Rows")->array()->at(0);
    EXPECT_EQ(*stop.find("Until")->integer() - *stop.find("Since")->integer(), 95 * one_second);
}

TEST_F(Waits, TheStopOfAPurgedJobIsStillListed) {
    register_shop(1);
    run(1, 0);
    world().stop(1);
    world().must(entries::job_purge("shop"));
    EXPECT_EQ(column(waits(), "Rows", "Subject"), Lines{"the stop of shop.web[0]"});
}

TEST_F(Waits, ADrainNamesTheInstanceThatHasFailedOnAnotherNode) {
    register_shop(3);
    run(1, 0);
    run(2, 1, 2);
    run(3, 2, 2);
    report(2, "failed", {{"server", "dead"}});
    schema::Entry entry;
    entry.mutable_change_node_drain()->set_node_id(state::testing::node_id(1).raw());
    entry.mutable_change_node_drain()->mutable_strategy();
    world().must(entry);
    const Json node = read_view(world(), "node", {{"id", state::testing::node_id(1).text()}});
    EXPECT_EQ(column(node, "Waits", "Reason"),
              Lines{"waits for the disruption budget: shop.web[1] has failed, and has no "
                    "replacement yet"});
}

TEST_F(Waits, AJobIsDownSinceItsLastInstanceStoppedServing) {
    world().must(entries::level_change(state::serving_level));
    register_shop(2);
    for (const std::uint32_t number : {1U, 2U}) {
        place(number, static_cast<int>(number) - 1);
        report(number, "running", {{"server", "running"}}, true);
    }
    report(1, "failed", {{"server", "dead"}});
    EXPECT_EQ(of_row("DownSince"), 0);
    const std::int64_t check_failed_at = now();
    report(2, "running", {{"server", "running"}}, false);
    report(2, "running", {{"server", "running"}}, false);
    place(3, 0);
    EXPECT_EQ(of_row("Running"), 1);
    EXPECT_EQ(of_row("Serving"), 0);
    EXPECT_EQ(of_row("DownSince"), check_failed_at);
    EXPECT_EQ(column(read_view(world(), "overview"), "Down", "ID"), Lines{"shop"});
}

TEST_F(Waits, AHangingPoststopTaskOfFinishedWorkIsNamed) {
    register_shop(1, true);
    run(1, 0);
    report(1, "running", {{"server", "dead"}, {"tidy", "running"}});
    EXPECT_EQ(column(waits({{"state", "stop"}}), "Rows", "Reason"),
              Lines{"waits for its poststop task \"tidy\""});
}

TEST_F(Waits, ASystemJobWithoutRoomIsDown) {
    world().register_node(1);
    world().register_job(state::testing::make_job("shop", 1, "system"));
    schema::Entry entry;
    schema::Evaluation& blocked = *entry.mutable_upsert_evaluations()->add_evaluations() =
        state::testing::make_evaluation(1, "shop", "blocked");
    blocked.set_create_time(now());
    blocked.add_queued_allocations()->set_key("web");
    blocked.mutable_queued_allocations(0)->set_value(4);
    world().must(entry);
    EXPECT_EQ(of_row("Desired"), 4);
    EXPECT_NE(of_row("DownSince"), 0);
}

TEST(Remedies, ANameStaysOneWordOfTheShell) {
    schema::Job job = state::testing::make_job("-it's $(x)");
    job.set_namespace_("team");
    EXPECT_EQ(remedies::reschedule(job).command,
              R"(drover job eval -force-reschedule -namespace=team -- '-it'\''s $(x)')");
}

}  // namespace
}  // namespace drover::views::testing
