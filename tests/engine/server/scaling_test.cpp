// What may be asked of the count of a group, what is noted of it, and what is not while servers of
// an earlier release could still come back.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "engine/state/features.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

// Without deployments, which would have to end first.
schema::Job batch_job(const std::string& id, int count, const char* type = "batch") {
    schema::Job job = service_job(id, count);
    job.set_type(type);
    return job;
}

schema::Request scale(const std::string& job, std::int64_t count) {
    schema::Request request;
    auto& scale = *request.mutable_scale_job();
    scale.set_job_id(job);
    scale.set_group("web");
    scale.set_count(count);
    scale.set_message("asked for");
    return request;
}

schema::Request note(const std::string& job) {
    schema::Request request = scale(job, 0);
    request.mutable_scale_job()->set_only_note(true);
    request.mutable_scale_job()->set_error(true);
    return request;
}

schema::GroupScaleStatus status(Cluster& cluster, std::size_t server, const std::string& job) {
    schema::Request request;
    request.mutable_query()->set_job_scale(job);
    const auto response = cluster.call(server, request);
    EXPECT_EQ(response.job_scale().task_groups_size(), 1) << response.failure().message();
    return response.job_scale().task_groups(0);
}

TEST(Scaling, every_server_tells_who_asked_for_which_count_also_after_a_new_start) {
    Cluster cluster{{3, snapshot_every(5, 1)}};
    const std::size_t leader = cluster.elect();
    cluster.call(leader, register_job(batch_job("web", 1)));
    const auto scaled = cluster.call(cluster.follower(), scale("web", 3));
    ASSERT_EQ(failure_of(scaled), std::nullopt) << scaled.failure().message();
    const auto noted = cluster.call(leader, note("web"));
    ASSERT_EQ(failure_of(noted), std::nullopt) << noted.failure().message();
    EXPECT_TRUE(noted.job_written().evaluation_id().empty());
    EXPECT_EQ(noted.job_written().job_modify_index(), scaled.job_written().job_modify_index());
    for (int i = 0; i < 8; ++i) {
        cluster.call(leader, register_job(batch_job("other-" + std::to_string(i), 1)));
    }
    for (std::size_t i = 0; i < 3; ++i) cluster.crash(i);
    for (std::size_t i = 0; i < 3; ++i) cluster.restart(i);
    cluster.elect();
    cluster.run_for(1s);
    EXPECT_TRUE(cluster.digests_equal());
    for (std::size_t i = 0; i < 3; ++i) {
        const schema::GroupScaleStatus group = status(cluster, i, "web");
        EXPECT_EQ(group.desired(), 3);
        ASSERT_EQ(group.events_size(), 2) << i;
        EXPECT_TRUE(group.events(0).error());
        EXPECT_FALSE(group.events(0).has_eval_id());
        EXPECT_EQ(group.events(1).count(), 3);
        EXPECT_EQ(group.events(1).previous_count(), 1);
        EXPECT_EQ(group.events(1).eval_id(), scaled.job_written().evaluation_id());
    }
}

TEST(Scaling, a_count_that_cannot_be_is_refused_and_nothing_is_noted) {
    Cluster cluster{{1, [](Config& config) { config.job_max_count = 10; }}};
    cluster.elect();
    schema::Job job = batch_job("web", 1);
    *job.add_task_groups() = job.task_groups(0);
    job.mutable_task_groups(1)->set_name("second");
    job.mutable_task_groups(1)->set_count(4);
    cluster.call(0, register_job(job));
    cluster.call(0, register_job(batch_job("agent", 1, "sysbatch")));
    schema::Request both = scale("web", 2);
    both.mutable_scale_job()->set_error(true);
    schema::Request nowhere = scale("web", 2);
    nowhere.mutable_scale_job()->set_group("third");
    struct Row {
        schema::Request request;
        const char* part;
    };
    for (const auto& [request, part] :
         {Row{both, "leave Count out, or Error"}, Row{scale("web", -1), "count -1"},
          Row{scale("web", 7), "greater than configured job_max_count: 11 > 10"},
          Row{scale("agent", 2), "between 0 and 1"}, Row{nowhere, "task group \"third\""}}) {
        const auto refused = cluster.call(0, request);
        EXPECT_EQ(failure_of(refused), Errc::invalid_argument) << part;
        EXPECT_NE(refused.failure().message().find(part), std::string::npos)
            << refused.failure().message();
    }
    const auto view = cluster.server(0).view();
    EXPECT_FALSE(view.scaling_events({"default", "web"}));
    EXPECT_EQ(failure_of(cluster.call(0, scale("web", 6))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(0, scale("agent", 0))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(0, register_job(service_job("large", 11)))),
              Errc::invalid_argument);
}

TEST(Scaling, at_the_first_level_counts_change_and_nothing_is_noted) {
    Cluster cluster{{1, [](Config& config) { config.supported_level = 1; }}};
    cluster.elect();
    cluster.call(0, register_job(batch_job("web", 1)));
    EXPECT_EQ(failure_of(cluster.call(0, scale("web", 3))), std::nullopt);
    EXPECT_EQ(status(cluster, 0, "web").desired(), 3);
    EXPECT_EQ(status(cluster, 0, "web").events_size(), 0);
    EXPECT_EQ(failure_of(cluster.call(0, note("web"))), Errc::unsupported);
    EXPECT_FALSE(cluster.server(0).view().scaling_events({"default", "web"}));
}

}  // namespace
}  // namespace drover::server
