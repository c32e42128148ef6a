// Tests the status, reason and plan annotations reported for a job that fits on no node.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

class UnplacedJob : public ::testing::Test {
protected:
    void add_node(std::uint8_t number, int cpu) {
        ASSERT_EQ(failure_of(cluster.call(leader, register_node(number, cpu))), std::nullopt);
        ASSERT_EQ(failure_of(cluster.call(leader, node_status(number, "ready"))), std::nullopt);
        cluster.run_for(1s);
    }
    schema::Evaluation run_large_job() {
        cluster.run_for(1s);
        schema::Job job = service_job("large", 2, 5000);
        job.mutable_task_groups(0)->mutable_update()->set_max_parallel(1);
        const std::string id =
            cluster.call(leader, register_job(job)).job_written().evaluation_id();
        cluster.run_for(1s);
        return evaluation(id);
    }
    schema::Evaluation evaluation(const std::string& id) {
        return cluster.call(leader, read_evaluation(id)).evaluation();
    }
    std::string status() { return cluster.call(leader, read_job("large")).job().status(); }

    Cluster cluster{{1}};
    std::size_t leader = cluster.elect();
};

TEST_F(UnplacedJob, is_pending_although_its_deployment_runs) {
    add_node(1, 1000);
    EXPECT_FALSE(run_large_job().deployment_id().empty());
    EXPECT_EQ(status(), "pending");
    add_node(2, 6000);
    EXPECT_EQ(status(), "running");
}

TEST_F(UnplacedJob, names_the_resource_once_the_first_node_has_come) {
    const std::string blocked = run_large_job().blocked_eval();
    add_node(1, 1000);
    const schema::Evaluation planned = evaluation(blocked);
    EXPECT_EQ(planned.status(), "blocked");
    ASSERT_EQ(planned.failed_tg_allocs_size(), 1);
    const schema::AllocMetric& metric = planned.failed_tg_allocs(0).value();
    ASSERT_EQ(metric.dimension_exhausted_size(), 1);
    EXPECT_EQ(metric.dimension_exhausted(0).key(), "cpu");
    EXPECT_EQ(metric.resources_exhausted(0).value().cpu(), 10'000);
    add_node(2, 1000);
    EXPECT_EQ(evaluation(blocked).modify_index(), planned.modify_index()) << "once is enough";
}

TEST_F(UnplacedJob, keeps_the_counts_of_its_plan_in_the_evaluation) {
    const schema::Evaluation first = run_large_job();
    ASSERT_EQ(first.plan_annotations().desired_tg_updates_size(), 1);
    EXPECT_EQ(first.plan_annotations().desired_tg_updates(0).place(), 2U);
    EXPECT_FALSE(evaluation(first.blocked_eval()).has_plan_annotations());
}

TEST(UnplacedJobBelowLevel4, is_stored_as_release_0_3_0_stores_it) {
    Cluster cluster{{1, [](Config& config) { config.supported_level = 3; }}};
    const std::size_t leader = cluster.elect();
    cluster.run_for(1s);
    schema::Job job = service_job("large", 1);
    job.mutable_task_groups(0)->mutable_update()->set_max_parallel(1);
    const std::string id = cluster.call(leader, register_job(job)).job_written().evaluation_id();
    cluster.run_for(1s);
    EXPECT_EQ(cluster.call(leader, read_job("large")).job().status(), "running");
    EXPECT_FALSE(cluster.call(leader, read_evaluation(id)).evaluation().has_plan_annotations());
}

}  // namespace
}  // namespace drover::server
