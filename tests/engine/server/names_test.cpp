// Node pools and namespaces as users ask for them: what is refused before it comes to the log, and
// what nodes bring along.
#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/state/rules/names.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

schema::Request pool(const std::string& name, const std::string& algorithm = "") {
    schema::Request request;
    request.mutable_upsert_node_pool()->set_name(name);
    if (!algorithm.empty()) {
        request.mutable_upsert_node_pool()
            ->mutable_scheduler_configuration()
            ->set_scheduler_algorithm(algorithm);
    }
    return request;
}

schema::Request space(const std::string& name) {
    schema::Request request;
    request.mutable_upsert_namespace()->set_name(name);
    return request;
}

schema::Request node_in(std::uint8_t number, const std::string& name) {
    schema::Request request = register_node(number);
    request.mutable_register_node()->mutable_node()->set_node_pool(name);
    return request;
}

std::string message(const schema::Response& response) { return response.failure().message(); }

TEST(Names, what_cannot_be_a_name_is_refused_with_what_could) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    for (const std::string& name : {std::string{}, std::string{"a b"}, std::string(129, 'x')}) {
        EXPECT_EQ(failure_of(cluster.call(leader, pool(name))), Errc::invalid_argument) << name;
        EXPECT_EQ(failure_of(cluster.call(leader, space(name))), Errc::invalid_argument) << name;
    }
    EXPECT_EQ(failure_of(cluster.call(leader, pool("a_b-1"))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(leader, space("a_b"))), Errc::invalid_argument);
    EXPECT_EQ(failure_of(cluster.call(leader, space("a-1"))), std::nullopt);
    EXPECT_EQ(failure_of(cluster.call(leader, pool("all"))), Errc::invalid_argument);
    EXPECT_EQ(failure_of(cluster.call(leader, pool("x", "random"))), Errc::invalid_argument);
    schema::Request wordy = pool("x");
    wordy.mutable_upsert_node_pool()->set_description(std::string(257, 'x'));
    EXPECT_EQ(failure_of(cluster.call(leader, wordy)), Errc::invalid_argument);
    EXPECT_EQ(failure_of(cluster.call(leader, node_in(1, "all"))), Errc::invalid_argument);
    EXPECT_EQ(failure_of(cluster.call(leader, node_in(1, "a b"))), Errc::invalid_argument);
}

// What would do nothing is not taken for granted by anybody.
TEST(Names, what_this_release_cannot_do_for_them_is_refused_with_the_remedy) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    schema::Request mortal = pool("gpu");
    std::string& ttl = *mortal.mutable_upsert_node_pool()->mutable_node_identity_ttl();
    for (const char* vain : {"-1h", "1ms", "9000h", "soon"}) {
        ttl = vain;
        EXPECT_NE(message(cluster.call(leader, mortal)).find("leave it out"), std::string::npos);
    }
    for (const char* usual : {"24h0m0s", "0s"}) {
        ttl = usual;
        EXPECT_EQ(failure_of(cluster.call(leader, mortal)), std::nullopt) << usual;
    }
    const auto stored = state::find_node_pool(cluster.server(leader).view().tables(), "gpu");
    EXPECT_TRUE(stored->node_identity_ttl().empty());
}

TEST(Names, quotas_pool_rules_and_surges_need_level_5) {
    std::array requests{schema::Request{}, space("team"), space("lab"),
                        register_job(service_job("web", 1))};
    requests[0].mutable_upsert_quota()->set_name("small");
    requests[1].mutable_upsert_namespace()->set_quota("small");
    requests[2].mutable_upsert_namespace()->mutable_node_pool_configuration()->add_denied("gpu");
    schema::Job& job = *requests[3].mutable_register_job()->mutable_job();
    job.mutable_task_groups(0)->mutable_migrate()->set_max_surge(1);
    Cluster old{{1, [](Config& config) { config.supported_level = 4; }}};
    Cluster cluster{{1}};
    for (const schema::Request& request : requests) {
        EXPECT_EQ(failure_of(old.call(old.elect(), request)), Errc::unsupported);
        EXPECT_EQ(message(cluster.call(cluster.elect(), request)), "");
    }
}

TEST(Names, a_pool_keeps_its_identity_ttl_from_level_3_on) {
    schema::Request mortal = pool("gpu");
    mortal.mutable_upsert_node_pool()->set_node_identity_ttl("1h");
    Cluster old{{1, [](Config& config) { config.supported_level = 2; }}};
    EXPECT_EQ(failure_of(old.call(old.elect(), mortal)), Errc::unsupported);
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    ASSERT_EQ(failure_of(cluster.call(leader, mortal)), std::nullopt);
    EXPECT_EQ(
        state::find_node_pool(cluster.server(leader).view().tables(), "gpu")->node_identity_ttl(),
        "1h");
}

TEST(Names, below_the_level_there_are_none_and_nobody_needs_any) {
    Cluster cluster{{1, [](Config& config) { config.supported_level = 1; }}};
    const std::size_t leader = cluster.elect();
    EXPECT_EQ(failure_of(cluster.call(leader, pool("gpu"))), Errc::unsupported);
    EXPECT_EQ(failure_of(cluster.call(leader, space("team"))), Errc::unsupported);
    EXPECT_EQ(failure_of(cluster.call(leader, node_in(1, "gpu"))), std::nullopt);
    EXPECT_EQ(cluster.call(leader, node_status(1, "ready")).node_written().status(), "ready");
    schema::Job job = service_job("web", 1);
    job.set_node_pool("gpu");
    EXPECT_EQ(failure_of(cluster.call(leader, register_job(job))), std::nullopt);
}

TEST(Names, a_node_brings_its_pool_along) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    cluster.run_for(1s);
    EXPECT_EQ(failure_of(cluster.call(leader, node_in(1, "gpu"))), std::nullopt);
    EXPECT_EQ(cluster.call(leader, node_status(1, "ready")).node_written().status(), "ready");
    EXPECT_TRUE(state::find_node_pool(cluster.server(leader).view().tables(), "gpu"));
    schema::Request gone;
    gone.set_delete_node_pool("gpu");
    EXPECT_EQ(failure_of(cluster.call(leader, gone)), Errc::conflict);
}

// The entry of a registration may have been written just before the one that makes pools objects,
// and stand behind it in the log.
TEST(Names, a_node_that_registered_while_the_level_rose_is_not_left_waiting) {
    state::State tables;
    schema::Entry level;
    level.mutable_change_feature_level()->set_level(2);
    ASSERT_EQ(tables.apply(tables.applied_index() + 1, level).outcome, state::Applied::done);
    schema::Entry late;
    *late.mutable_register_node()->mutable_node() = node_in(1, "gpu").register_node().node();
    late.mutable_register_node()->mutable_node()->set_status("initializing");
    ASSERT_EQ(tables.apply(tables.applied_index() + 1, late).outcome, state::Applied::done);
    Prng prng{1};
    const schema::Request beat = node_status(1, "ready");
    state::StateView view = tables.view();
    const auto repaired = draft({view, beat, {WallTime{1}, prng}});
    ASSERT_TRUE(repaired.has_value());
    ASSERT_EQ(tables.apply(tables.applied_index() + 1, *repaired->entry).outcome,
              state::Applied::done);
    view = tables.view();
    const auto granted = draft({view, beat, {WallTime{1}, prng}});
    ASSERT_TRUE(granted.has_value() && granted->entry);
    EXPECT_EQ(granted->entry->change_node_status().status(), "ready");
}

TEST(Names, a_namespace_says_what_its_jobs_may_use) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    schema::Job job = service_job("web", 1);
    job.set_namespace_("team");
    job.mutable_task_groups(0)->add_networks()->set_mode("bridge");
    const std::string driver = job.task_groups(0).tasks(0).driver();
    schema::Request request = space("team");
    auto& may = *request.mutable_upsert_namespace()->mutable_capabilities();
    const auto answer = [&](schema::Request asked) {
        asked.set_namespace_("team");
        EXPECT_EQ(failure_of(cluster.call(leader, request)), std::nullopt);
        return cluster.call(leader, asked);
    };
    schema::Request plan;
    *plan.mutable_plan_job()->mutable_job() = job;
    may.add_enabled_task_drivers("other");
    EXPECT_NE(message(answer(register_job(job))).find("driver \"" + driver), std::string::npos);
    EXPECT_NE(message(answer(plan)).find("driver \"" + driver), std::string::npos);
    may.add_enabled_task_drivers(driver);
    may.add_disabled_network_modes("bridge");
    EXPECT_NE(message(answer(register_job(job))).find("network mode \"bridge\""),
              std::string::npos);
    may.clear_disabled_network_modes();
    may.add_disabled_task_drivers(driver);
    EXPECT_NE(message(answer(register_job(job))).find("driver \"" + driver), std::string::npos);
    may.clear_disabled_task_drivers();
    EXPECT_EQ(failure_of(answer(register_job(job))), std::nullopt);
}

TEST(Names, a_plan_for_a_pool_that_does_not_exist_says_so) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    schema::Request plan;
    *plan.mutable_plan_job()->mutable_job() = service_job("web", 1);
    plan.mutable_plan_job()->mutable_job()->set_node_pool("gpu");
    EXPECT_NE(message(cluster.call(leader, plan)).find("does not exist"), std::string::npos);
}

// Two nodes with room: whether a second allocation joins the first is the algorithm's to say.
TEST(Names, a_pool_is_scheduled_by_its_own_algorithm) {
    Cluster cluster{{1}};
    const std::size_t leader = cluster.elect();
    cluster.run_for(1s);
    cluster.call(leader, pool("packed", "binpack"));
    cluster.call(leader, pool("spread", "spread"));
    for (const auto& [number, name] :
         {std::pair{1, "packed"}, {2, "packed"}, {3, "spread"}, {4, "spread"}}) {
        cluster.call(leader, node_in(static_cast<std::uint8_t>(number), name));
        cluster.call(leader, node_status(static_cast<std::uint8_t>(number), "ready"));
    }
    const auto nodes_used = [&](const std::string& name) {
        std::set<Uuid> used;
        for (const char* id : {"a-", "b-"}) {  // of one job, none joins another for either
            schema::Job job = service_job(id + name, 1);
            job.set_node_pool(name);
            cluster.call(leader, register_job(job));
            cluster.run_for(1s);
            const auto view = cluster.server(leader).view();
            for (const auto& row : view.allocations_of({"default", job.id()})) {
                used.insert(row->node_id);
            }
        }
        return used.size();
    };
    EXPECT_EQ(nodes_used("packed"), 1U);
    EXPECT_EQ(nodes_used("spread"), 2U);
}

}  // namespace
}  // namespace drover::server
