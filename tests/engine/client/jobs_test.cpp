// Tests that a node keeps one copy of a job for all its allocations, in memory and on disk, across
// restarts, upgrades and downgrades.
#include <gtest/gtest.h>

#include "engine/client/records/job_store.hpp"
#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

// Builds a job with many groups of one task each.
schema::Job wide_job(int groups) {
    schema::Job job = job_of({});
    job.set_version(3);
    const schema::TaskGroup first = job.task_groups(0);
    job.clear_task_groups();
    for (int i = 0; i < groups; ++i) {
        auto& group = *job.add_task_groups() = first;
        group.set_name("g" + std::to_string(i));
        group.mutable_tasks(0)->set_name("t" + std::to_string(i));
    }
    return job;
}

class Jobs : public testing::Test {
protected:
    void place_all(int count) {
        const schema::Job job = wide_job(count);
        for (int i = 0; i < count; ++i) {
            auto& allocation = host_.place(i + 1, {});
            allocation.set_job_version(3);
            allocation.set_task_group("g" + std::to_string(i));
            *allocation.mutable_job() = job;
        }
        host_.publish();
        host_.advance(seconds{2});
    }
    [[nodiscard]] int job_records() const {
        int found = 0;
        for (const auto& [key, value] : host_.durable) found += key.starts_with("job/") ? 1 : 0;
        return found;
    }
    [[nodiscard]] std::size_t stored_bytes() const {
        std::size_t bytes = 0;
        for (const auto& [key, value] : host_.durable) bytes += key.size() + value.size();
        return bytes;
    }

    ScriptedHost host_;
};

TEST_F(Jobs, are_stored_once_and_go_with_their_last_allocation) {
    constexpr int count = 60;
    place_all(count);
    EXPECT_EQ(host_.processes.size(), 60U);
    EXPECT_TRUE(host_.runs(7, "t6"));
    EXPECT_EQ(job_records(), 1);
    EXPECT_LT(stored_bytes(), wide_job(count).ByteSizeLong() + count * 1000U);

    host_.restart_agent();
    host_.advance(seconds{2});
    EXPECT_EQ(host_.count<StartTask>(), count) << "nothing was started anew";
    for (int i = 1; i < count; ++i) host_.forget_allocation(i);
    host_.publish();
    host_.advance(seconds{2});
    EXPECT_EQ(job_records(), 1);
    EXPECT_TRUE(host_.runs(60, "t59"));
    host_.forget_allocation(count);
    host_.publish();
    host_.advance(seconds{2});
    EXPECT_EQ(job_records(), 0);
    EXPECT_EQ(host_.durable.size(), 1U) << "only whose state it is";
}

TEST_F(Jobs, a_new_version_replaces_the_stored_job) {
    place_all(1);
    const std::string before = host_.durable.rbegin()->first;
    auto& allocation = host_.touch(1);
    allocation.set_job_version(4);
    allocation.mutable_job()->set_version(4);
    host_.publish();
    host_.advance(seconds{2});
    EXPECT_EQ(job_records(), 1);
    EXPECT_NE(host_.durable.rbegin()->first, before);
    EXPECT_TRUE(host_.runs(1, "t0"));
}

TEST_F(Jobs, are_stored_inline_while_a_downgrade_is_possible) {
    host_.feature_level = 2;
    place_all(5);
    EXPECT_EQ(job_records(), 0);
    for (int i = 0; i < 5; ++i) {
        schema::ClientAllocationRecord record;
        ASSERT_TRUE(
            record.ParseFromString(host_.durable.at(records::allocation_key(id_of(i + 1)))));
        ASSERT_EQ(record.allocation().job().task_groups_size(), 1) << "it needs no other";
        EXPECT_EQ(record.allocation().job().task_groups(0).name(),
                  record.allocation().task_group());
    }
    host_.restart_agent();
    host_.advance(minutes{1});
    EXPECT_EQ(host_.count<StartTask>(), 5);

    host_.feature_level = 3;
    host_.advance(minutes{10});
    EXPECT_GE(job_records(), 1);
    host_.restart_agent();
    host_.advance(minutes{1});
    EXPECT_EQ(host_.count<StartTask>(), 5);
    EXPECT_EQ(host_.processes.size(), 5U);
}

TEST(SharedJob, gives_each_allocation_its_part) {
    const schema::Job whole = wide_job(3);
    const SharedJob job{whole};
    schema::Job again;
    ASSERT_TRUE(again.ParseFromString(*job.bytes()));
    EXPECT_EQ(again.SerializeAsString(), whole.SerializeAsString());
    EXPECT_EQ(job.head().task_groups_size(), 0);
    EXPECT_EQ(job.head().version(), 3U);
    ASSERT_TRUE(job.group("g2"));
    EXPECT_EQ(job.group("g2")->SerializeAsString(), whole.task_groups(2).SerializeAsString());
    EXPECT_FALSE(job.group("g3"));
    EXPECT_EQ(job.with_only("g1").task_groups_size(), 1);
    EXPECT_EQ(SharedJob{whole}.name(), job.name());
    EXPECT_NE(SharedJob{wide_job(4)}.name(), job.name());
    EXPECT_EQ((SharedJob{whole, "stored"}.name()), "stored");
}

}  // namespace
}  // namespace drover::client
