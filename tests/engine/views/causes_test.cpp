// Tests the texts of causes. The simulator's check `cause` tests that none is missing.
#include "tests/engine/views/fixture.hpp"

namespace drover::views::testing {
namespace {

using Texts = std::vector<std::string>;

class Causes : public ::testing::Test {
protected:
    void start(std::uint32_t count) {
        world_.register_node(1);
        schema::Job job = state::testing::make_job("shop", static_cast<int>(count));
        job.mutable_task_groups(0)->mutable_migrate()->set_max_parallel(1);
        world_.register_job(job);
        for (std::uint32_t i = 0; i < count; ++i) {
            auto allocation = state::testing::make_allocation(i + 1, "shop");
            allocation.set_name("shop.web[" + std::to_string(i) + "]");
            world_.place(allocation);
            world_.report(i + 1, "running");
        }
    }

    // Reports that the allocation's task waits for a restart after this event.
    void restart_after(std::uint32_t number, const schema::TaskEvent& event) {
        schema::Allocation report;
        schema::TaskState& task = *report.add_task_states();
        task.set_task("server");
        task.set_state("pending");
        *task.add_events() = event;
        schema::TaskEvent& restart = *task.add_events();
        restart.set_type("Restarting");
        restart.set_time(1000);
        restart.set_start_delay(500);
        world_.report(number, "pending", report);
    }

    // Drains the node, and marks one of its allocations for migration.
    void drain_beginning_with(std::uint32_t number) {
        schema::Entry entry;
        auto& drain = *entry.mutable_change_node_drain();
        drain.set_node_id(state::testing::node_id(1).raw());
        drain.mutable_strategy();
        world_.must(entry);
        auto& one = *entry.mutable_transition_allocations()->add_transitions();
        one.set_allocation_id(state::testing::allocation_id(number).raw());
        one.mutable_transition()->set_migrate(true);
        world_.must(entry);
    }

    static schema::TaskEvent exit_with(int code) {
        schema::TaskEvent event;
        event.set_type("Terminated");
        event.set_exit_code(code);
        return event;
    }

    [[nodiscard]] Json job() const { return read_view(world_, "job", {{"id", "shop"}}); }
    [[nodiscard]] Texts texts() const { return column(job(), "Causes", "Text"); }
    [[nodiscard]] std::string job_state() const {
        return *job().find("Row")->find("State")->text();
    }

private:
    World world_;
};

TEST_F(Causes, AHealthyJobHasNone) {
    start(2);
    EXPECT_EQ(texts(), Texts{});
    EXPECT_EQ(job_state(), "running");
}

TEST_F(Causes, ADrainNamesTheInstanceThatUsesTheBudget) {
    start(2);
    drain_beginning_with(1);
    EXPECT_EQ(texts(), Texts{"a drain waits for the disruption budget: shop.web[0] is migrating"});
}

TEST_F(Causes, EqualFailuresAreFoldedAndNameTheNextTry) {
    start(3);
    restart_after(1, exit_with(3));
    restart_after(2, exit_with(3));
    ASSERT_EQ(texts(), Texts{"exit 3"});
    const Json cause = job().find("Causes")->array()->front();
    EXPECT_EQ(*cause.find("Allocations"), Json{2});
    EXPECT_EQ(*cause.find("RetryAt"), Json{1500});
    EXPECT_EQ(job_state(), "failing");
}

TEST_F(Causes, AnOutOfMemoryKillNamesTheLimit) {
    start(1);
    schema::TaskEvent event = exit_with(137);
    auto& detail = *event.add_details();
    detail.set_key("oom_killed");
    detail.set_value("true");
    restart_after(1, event);
    EXPECT_EQ(texts(), Texts{"ran out of memory at its limit of 64 MiB"});
}

TEST_F(Causes, ErrorsThatDifferOnlyInTheAllocationAreFolded) {
    start(2);
    for (const std::uint32_t number : {1U, 2U}) {
        schema::TaskEvent event;
        event.set_type("Driver Failure");
        event.set_driver_error("no file /" + state::testing::allocation_id(number).text() + "/app");
        restart_after(number, event);
    }
    EXPECT_EQ(texts(), Texts{"cannot start: no file /*/app"});
}

TEST_F(Causes, ARequestedRestartIsNoFailure) {
    start(1);
    schema::TaskEvent event;
    event.set_type("Restart Signaled");
    restart_after(1, event);
    EXPECT_EQ(job_state(), "updating");
}

}  // namespace
}  // namespace drover::views::testing
