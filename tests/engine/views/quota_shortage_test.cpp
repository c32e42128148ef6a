// Tests the text of a wait for a quota, and the command that ends it.
#include "engine/views/waits/quota_shortage.hpp"

#include "engine/state/features.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/views/fixture.hpp"

namespace drover::views::testing {
namespace {

class QuotaShortageTest : public ::testing::Test {
protected:
    void SetUp() override {
        world_.must(entries::level_change(state::newest_level));
        world_.register_node(1);
        limits_.set_memory_mb(150);
        write_quota();
        schema::Entry entry;
        entry.mutable_change_namespace()->mutable_namespace_()->set_name("default");
        entry.mutable_change_namespace()->mutable_namespace_()->set_quota("q");
        world_.must(entry);
    }

    void write_quota() {
        schema::Entry entry;
        schema::QuotaSpec& quota = *entry.mutable_change_quota()->mutable_quota();
        quota.set_name("q");
        quota.add_limits()->set_region("global");
        *quota.mutable_limits(0)->mutable_region_limit() = limits_;
        world_.must(entry);
    }

    // Each allocation has 100 MHz.
    void submit(const std::string& id, int count, int memory = 64, int priority = 50) {
        schema::Job job = state::testing::make_job(id, count);
        job.set_priority(priority);
        job.set_node_pool("default");
        auto& resources = *job.mutable_task_groups(0)->mutable_tasks(0)->mutable_resources();
        resources.set_cpu(100);
        resources.set_memory_mb(memory);
        world_.register_job(job);
    }

    void run_two(const std::string& id) {
        for (const std::uint32_t index : {0U, 1U}) {
            auto allocation = state::testing::make_allocation(index + 1, id);
            allocation.set_name(id + ".web[" + std::to_string(index) + "]");
            world_.place(allocation);
            world_.report(index + 1, "running");
        }
    }

    void block(std::uint32_t number, const std::string& id, int missing) {
        schema::Entry entry;
        schema::Evaluation& blocked = *entry.mutable_upsert_evaluations()->add_evaluations() =
            state::testing::make_evaluation(number, id, "blocked");
        blocked.set_priority(world_.state.view().job(state::testing::job_key(id))->priority());
        blocked.add_quota_needs()->set_key("memory");
        blocked.add_queued_allocations()->set_key("web");
        blocked.mutable_queued_allocations(0)->set_value(missing);
        world_.must(entry);
    }

    [[nodiscard]] QuotaShortage shortage(const std::string& id, std::int64_t missing) const {
        const state::StateView view = world_.state.view();
        const state::JobPtr job = view.job(state::testing::job_key(id));
        return quota_shortage(view, job, job->task_groups(0), missing).value_or(QuotaShortage{});
    }

    World world_;
    schema::QuotaResources limits_;
};

TEST_F(QuotaShortageTest, names_the_next_allocation_and_makes_room_for_all) {
    submit("shop", 4);
    run_two("shop");
    EXPECT_EQ(shortage("shop", 2).text,
              "waits for the quota q: memory exhausted (192 needed > 150 limit)");
    EXPECT_EQ(shortage("shop", 2).command, "drover quota set q memory=256");
    limits_.set_memory_mb(200);
    write_quota();
    EXPECT_EQ(shortage("shop", 2).text,
              "waits for the quota q: memory exhausted (256 needed > 200 limit)");
    limits_.set_memory_mb(256);
    write_quota();
    EXPECT_EQ(shortage("shop", 2).text, "");
}

TEST_F(QuotaShortageTest, raises_every_exceeded_limit_in_every_pool) {
    limits_.set_cpu(250);
    limits_.set_secrets_mb(1);
    limits_.add_node_pools()->set_node_pool("default");
    limits_.mutable_node_pools(0)->set_memory_mb(130);
    write_quota();
    submit("shop", 3);
    run_two("shop");
    EXPECT_EQ(shortage("shop", 1).command,
              "drover quota set q cpu=300 memory=192 && "
              "drover quota set -node-pool default q memory=192");
}

TEST_F(QuotaShortageTest, covers_the_jobs_ahead_and_not_those_behind) {
    submit("shop", 3);
    run_two("shop");
    block(1, "shop", 1);
    submit("urgent", 2, 100, 90);
    block(2, "urgent", 2);
    submit("idle", 1, 1000, 10);
    block(3, "idle", 1);
    EXPECT_EQ(shortage("urgent", 2).command, "drover quota set q memory=328");
    EXPECT_EQ(shortage("shop", 1).command, "drover quota set q memory=392");
}

TEST_F(QuotaShortageTest, an_update_needs_the_growth_of_the_whole_rollout) {
    submit("shop", 2);
    run_two("shop");
    submit("shop", 2, 100);
    EXPECT_EQ(shortage("shop", 1).text,
              "waits for the quota q: memory exhausted (164 needed > 150 limit)");
    EXPECT_EQ(shortage("shop", 1).command, "drover quota set q memory=200");
}

}  // namespace
}  // namespace drover::views::testing
