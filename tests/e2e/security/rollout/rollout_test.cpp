// A cluster with running tasks goes from open to access control and mutual TLS, and back, in the
// order that docs/guides/security.md gives.
#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "tests/e2e/harness/secured_cluster.hpp"

namespace drover::agent::closing {
namespace {

using cluster::eventually;
using cluster::items;
using cluster::Json;
using cluster::text;

constexpr std::size_t servers = 3;
constexpr std::size_t nodes = 2;

class Closing : public testing::Test {
protected:
    void TearDown() override {
        if (HasFailure()) std::cout << agents.ends_of_logs();
    }

    void start(const Guards& guards) {
        for (std::size_t i = 0; i < servers + nodes; ++i) agents.run(i, guards);
        ASSERT_TRUE(eventually([&] { return put(0, cluster::job("web", 4)); }));
        ASSERT_TRUE(eventually([&] { return running().size() == 4; }));
        tasks = running();
    }

    bool put(std::size_t member, const Json& job) const {
        return agents.ask(member, "POST", "/v1/jobs", schema::print_json(job)).status == 200;
    }

    // Each allocation that runs, with the moment at which its task started.
    std::set<std::string> running(const std::string& job = "web") const {
        std::set<std::string> found;
        const Json all = agents.get(0, "/v1/job/" + job + "/allocations");
        for (const Json& one : items(all)) {
            if (text(one, {"ClientStatus"}) == "running")
                found.insert(text(one, {"ID"}) + " " +
                             text(one, {"TaskStates", "main", "StartedAt"}));
        }
        return found;
    }

    // After each restart a write goes through the member that was restarted.
    void restart(std::size_t first, std::size_t count, const Guards& guards) {
        for (std::size_t member = first; member < first + count; ++member) {
            agents.run(member, guards);
            const std::string id = "written-" + std::to_string(++writes);
            ASSERT_TRUE(eventually([&] {
                return put(member, cluster::register_job(id, 1, 0)) ||
                       agents.ask(member, "GET", "/v1/job/" + id).status == 200;
            })) << id
                << " through member " << member;
        }
    }

    // The nodes also take new work, and serve the logs of the old.
    void expect_undisturbed() {
        const std::string job = "after-" + std::to_string(writes);
        ASSERT_TRUE(eventually([&] { return put(0, cluster::job(job, 2)); }));
        EXPECT_TRUE(eventually([&] { return running(job).size() == 2; }));
        EXPECT_EQ(running(), tasks);
        EXPECT_EQ(items(agents.get(0, "/v1/job/web/allocations")).size(), tasks.size());
        for (std::size_t i = 1; i <= writes; ++i)
            EXPECT_EQ(agents.ask(0, "GET", "/v1/job/written-" + std::to_string(i)).status, 200U)
                << i;
        for (const std::string& task : tasks) {
            const std::string logs = "/v1/client/fs/logs/" + task.substr(0, task.find(' ')) +
                                     "?task=main&type=stdout&plain=true";
            EXPECT_TRUE(eventually([&] { return agents.ask(1, "GET", logs).status == 200; }));
            EXPECT_LE(std::ranges::count(agents.ask(1, "GET", logs).body, '\n'), 1)
                << "it started again";
        }
    }

    unsigned status_without_token(std::size_t member) {
        const std::string kept = std::exchange(agents.token, "");
        const unsigned status = agents.ask(member, "GET", "/v1/jobs").status;
        agents.token = kept;
        return status;
    }

    GuardedCluster agents{servers, nodes};
    std::set<std::string> tasks;
    std::size_t writes{};
};

TEST_F(Closing, a_cluster_is_closed_and_opened_again_without_a_restart_of_a_task) {
    ASSERT_NO_FATAL_FAILURE(start({}));

    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {.tls = true, .accepts_plain = true}));
    ASSERT_NO_FATAL_FAILURE(restart(servers, nodes, {.acl = true, .tls = true}));
    // The leader makes the token, so it too must have access control by then.
    const Guards closed{.acl = true, .tls = true};
    for (std::size_t i = 0; i < servers; ++i) {
        agents.run(i, closed);
        ASSERT_TRUE(eventually([&] { return agents.ask(i, "GET", "/v1/jobs").status == 403; }));
    }
    ASSERT_TRUE(eventually([&] { return agents.bootstrap(); }));
    expect_undisturbed();
    for (std::size_t i = 0; i < servers + nodes; ++i) EXPECT_EQ(status_without_token(i), 403U) << i;

    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {.tls = true, .accepts_plain = true}));
    ASSERT_NO_FATAL_FAILURE(restart(servers, nodes, {}));
    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {}));
    expect_undisturbed();
    EXPECT_EQ(status_without_token(0), 200U);
}

TEST_F(Closing, an_upgrade_that_is_not_finalized_has_no_tokens_and_can_be_taken_back) {
    const Guards earlier{.program = DROVER_BUILT_RELEASES "/0.2.0/drover"};
    if (!std::filesystem::exists(earlier.program))
        GTEST_SKIP() << "the program of release 0.2.0 was not made; make engine RELEASE=0.2.0";
    ASSERT_NO_FATAL_FAILURE(start(earlier));

    const auto upgrade = [&] {
        for (std::size_t i = 0; i < servers; ++i) {
            agents.run(i, {.acl = true});
            ASSERT_TRUE(eventually([&] { return agents.ask(i, "GET", "/v1/jobs").status == 403; }));
        }
    };
    ASSERT_NO_FATAL_FAILURE(upgrade());
    std::string output;
    EXPECT_TRUE(eventually([&] {
        return agents.command(0, {"acl", "bootstrap"}, output) == 1 &&
               output.find("operator upgrade finalize") != std::string::npos;
    })) << output;

    for (std::size_t i = 0; i < servers; ++i) {
        agents.run(i, earlier);
        ASSERT_TRUE(eventually([&] { return agents.ask(i, "GET", "/v1/jobs").status == 200; }));
    }
    expect_undisturbed();

    ASSERT_NO_FATAL_FAILURE(upgrade());
    ASSERT_TRUE(eventually([&] {
        return agents.command(0, {"operator", "upgrade", "finalize"}, output) == 0;
    })) << output;
    ASSERT_TRUE(eventually([&] { return agents.bootstrap(); }));
    expect_undisturbed();  // the nodes are still of 0.2.0
}

}  // namespace
}  // namespace drover::agent::closing
