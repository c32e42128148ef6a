// Tests re-registering a job as another kind, which must not strand its running allocations.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

schema::Job batch_job(const std::string& id) {
    schema::Job job = service_job(id, 1);
    job.set_type("batch");
    return job;
}

schema::Job periodic_job(const std::string& id) {
    schema::Job job = batch_job(id);
    job.mutable_periodic()->add_specs("@daily");
    return job;
}

schema::Job parameterized_job(const std::string& id) {
    schema::Job job = batch_job(id);
    job.mutable_parameterized_job();
    return job;
}

TEST(JobKind, a_registered_job_keeps_its_kind) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    const std::vector<schema::Job> kinds{batch_job("a"), periodic_job("a"), parameterized_job("a")};
    for (const schema::Job& before : kinds) {
        EXPECT_EQ(failure_of(cluster.call(leader, register_job(before))), std::nullopt);
        for (const schema::Job& after : kinds) {
            const schema::Response response = cluster.call(leader, register_job(after));
            if (&after == &before) {
                EXPECT_EQ(failure_of(response), std::nullopt);
            } else {
                EXPECT_EQ(failure_of(response), Errc::invalid_argument);
                EXPECT_TRUE(response.failure().message().contains("job stop -purge a"))
                    << response.failure().message();
            }
        }
        EXPECT_EQ(failure_of(cluster.call(leader, deregister_job("a", true))), std::nullopt);
    }
}

TEST(JobKind, a_job_that_was_stopped_and_runs_nowhere_may_become_another) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    EXPECT_EQ(failure_of(cluster.call(leader, register_job(batch_job("a")))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(leader, deregister_job("a", false))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(leader, register_job(periodic_job("a")))), std::nullopt);
}

}  // namespace
}  // namespace drover::server
