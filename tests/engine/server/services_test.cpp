// Tests how servers handle jobs that have services or need Consul or Vault.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

schema::Job job_with_consul_and_vault() {
    schema::Job job = service_job("a", 1);
    job.mutable_task_groups(0)->add_services()->set_name("web");
    job.mutable_task_groups(0)->mutable_tasks(0)->mutable_vault()->set_cluster("east");
    return job;
}

TEST(ExternalServers, a_job_is_kept_to_the_nodes_that_have_them_or_else_warned) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    const auto warnings = [&] {
        return cluster.call(leader, register_job(job_with_consul_and_vault()))
            .job_written()
            .warnings();
    };
    const auto constraints = [&] {
        return cluster.call(leader, read_job("a")).job().task_groups(0).constraints();
    };
    EXPECT_TRUE(warnings().contains("no node reaches the Consul cluster \"default\""));
    EXPECT_TRUE(constraints().empty());

    schema::Request node = register_node(1);
    node.mutable_register_node()->mutable_node()->add_attributes()->set_key("consul.version");
    ASSERT_EQ(failure_of(cluster.call(leader, node)), std::nullopt);
    (void)warnings();
    EXPECT_TRUE(constraints().empty()) << "an unchanged job needs none while all nodes have Consul";
    ASSERT_EQ(failure_of(cluster.call(leader, register_node(2))), std::nullopt);
    const std::string later = warnings();
    EXPECT_FALSE(later.contains("Consul"));
    EXPECT_TRUE(later.contains("no node reaches the Vault cluster \"east\""));
    ASSERT_EQ(constraints().size(), 1);
    EXPECT_EQ(constraints().Get(0).l_target(), "${attr.consul.version}");
}

TEST(Services, removing_an_instance_that_is_not_there_names_it) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    schema::Request request;
    request.mutable_remove_service()->set_service_name("web");
    request.mutable_remove_service()->set_id("one");
    const schema::Response response = cluster.call(leader, request);
    EXPECT_EQ(failure_of(response), Errc::not_found);
    EXPECT_TRUE(response.failure().message().contains("\"one\""));
}

}  // namespace
}  // namespace drover::server
