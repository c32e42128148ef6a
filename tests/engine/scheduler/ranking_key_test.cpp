// Tests which changes of a job keep its cached ranking.
#include "engine/scheduler/placement/ranking_key.hpp"

#include <gtest/gtest.h>

#include <set>

#include "engine/schema/job.pb.h"

namespace drover::scheduler {
namespace {

TEST(RankingKey, changes_only_with_what_affects_the_choice_of_a_node) {
    schema::Job job;
    schema::TaskGroup& group = *job.add_task_groups();
    schema::Task& task = *group.add_tasks();
    schema::Service& service = *task.add_services();
    std::set<std::string> keys{ranking_key(job, group)};
    const auto is_new = [&] { return keys.insert(ranking_key(job, group)).second; };

    job.set_id("other");
    job.add_task_groups()->set_name("other");
    group.set_count(7);
    task.add_env()->set_key("A");
    service.set_name("other");
    EXPECT_FALSE(is_new());

    job.add_datacenters("west");
    EXPECT_TRUE(is_new());
    group.add_constraints()->set_operand("distinct_hosts");
    EXPECT_TRUE(is_new());
    task.mutable_resources()->set_cpu(100);
    EXPECT_TRUE(is_new());
    service.set_provider("consul");
    EXPECT_TRUE(is_new());
    task.set_driver("exec");
    EXPECT_TRUE(is_new());
    task.clear_driver();
    task.set_user("exec");
    EXPECT_TRUE(is_new());
}

}  // namespace
}  // namespace drover::scheduler
