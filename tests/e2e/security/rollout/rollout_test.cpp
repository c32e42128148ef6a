// Enables ACLs and mutual TLS on a cluster with running tasks and then disables them, following the
// steps in docs/guides/security.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/e2e/harness/secured_cluster.hpp"

namespace drover::agent::closing {
namespace {

using cluster::eventually;
using cluster::Json;
using cluster::text;

constexpr std::size_t servers = 3;
constexpr std::size_t nodes = 2;

class SecurityRollout : public testing::Test {
protected:
    void start(const SecurityOptions& security) {
        for (std::size_t i = 0; i < servers + nodes; ++i) agents.run(i, security);
        ASSERT_TRUE(eventually([&] { return put(0, cluster::job("web", 4)); }));
        ASSERT_TRUE(eventually([&] { return running().size() == 4; }));
        tasks = running();
    }

    bool put(std::size_t member, const Json& job) {
        return agents[member].send("POST", "/v1/jobs", schema::print_json(job)).status == 200;
    }

    // Returns the ID and task start time of each running allocation.
    std::set<std::string> running(const std::string& job = "web") {
        std::set<std::string> found;
        for (const Json& one : agents[0].allocations(job)) {
            if (text(one, {"ClientStatus"}) == "running")
                found.insert(text(one, {"ID"}) + " " +
                             text(one, {"TaskStates", "main", "StartedAt"}));
        }
        return found;
    }

    // Restarts the members one at a time, and writes a job through each one after its restart.
    void restart(std::size_t first, std::size_t count, const SecurityOptions& security) {
        for (std::size_t member = first; member < first + count; ++member) {
            agents.run(member, security);
            const std::string id = "written-" + std::to_string(++writes);
            ASSERT_TRUE(eventually([&] {
                return put(member, cluster::register_job(id, 1, 0)) ||
                       agents[member].send("GET", "/v1/job/" + id).status == 200;
            })) << id
                << " through member " << member;
        }
    }

    // Checks that no task restarted and no write was lost, and that the nodes still run new jobs
    // and serve existing logs.
    void expect_undisturbed() {
        const std::string job = "after-" + std::to_string(writes);
        ASSERT_TRUE(eventually([&] { return put(0, cluster::job(job, 2)); }));
        EXPECT_TRUE(eventually([&] { return running(job).size() == 2; }));
        EXPECT_EQ(running(), tasks);
        EXPECT_EQ(agents[0].allocations("web").size(), tasks.size());
        for (std::size_t i = 1; i <= writes; ++i)
            EXPECT_EQ(agents[0].send("GET", "/v1/job/written-" + std::to_string(i)).status, 200U)
                << i;
        for (const std::string& task : tasks) {
            const std::string logs = "/v1/client/fs/logs/" + task.substr(0, task.find(' ')) +
                                     "?task=main&type=stdout&plain=true";
            EXPECT_TRUE(eventually([&] { return agents[1].send("GET", logs).status == 200; }));
            EXPECT_LE(std::ranges::count(agents[1].send("GET", logs).body, '\n'), 1)
                << "it started again";
        }
    }

    unsigned status_without_token(std::size_t member) {
        const std::string kept = std::exchange(agents[member].token, "");
        const unsigned status = agents[member].send("GET", "/v1/jobs").status;
        agents[member].token = kept;
        return status;
    }

    SecuredCluster agents{servers, nodes};
    std::set<std::string> tasks;
    std::size_t writes{};
};

TEST_F(SecurityRollout, acls_and_tls_are_enabled_and_disabled_without_restarting_tasks) {
    ASSERT_NO_FATAL_FAILURE(start({}));

    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {.tls = true, .accepts_plain = true}));
    ASSERT_NO_FATAL_FAILURE(restart(servers, nodes, {.acl = true, .tls = true}));
    // The leader creates the bootstrap token, so enable ACLs on every server first.
    const SecurityOptions secured{.acl = true, .tls = true};
    for (std::size_t i = 0; i < servers; ++i) {
        agents.run(i, secured);
        ASSERT_TRUE(eventually([&] { return agents[i].send("GET", "/v1/jobs").status == 403; }));
    }
    ASSERT_TRUE(eventually([&] { return agents.try_bootstrap(); }));
    expect_undisturbed();
    for (std::size_t i = 0; i < servers + nodes; ++i) EXPECT_EQ(status_without_token(i), 403U) << i;

    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {.tls = true, .accepts_plain = true}));
    ASSERT_NO_FATAL_FAILURE(restart(servers, nodes, {}));
    ASSERT_NO_FATAL_FAILURE(restart(0, servers, {}));
    expect_undisturbed();
    EXPECT_EQ(status_without_token(0), 200U);
}

TEST_F(SecurityRollout, an_unfinalized_upgrade_has_no_tokens_and_can_be_rolled_back) {
    const SecurityOptions earlier{.program = DROVER_BUILT_RELEASES "/0.2.0/drover"};
    if (!std::filesystem::exists(earlier.program))
        GTEST_SKIP() << "the program of release 0.2.0 was not made; make engine RELEASE=0.2.0";
    ASSERT_NO_FATAL_FAILURE(start(earlier));

    const auto upgrade = [&] {
        for (std::size_t i = 0; i < servers; ++i) {
            agents.run(i, {.acl = true});
            ASSERT_TRUE(
                eventually([&] { return agents[i].send("GET", "/v1/jobs").status == 403; }));
        }
    };
    ASSERT_NO_FATAL_FAILURE(upgrade());
    std::string output;
    EXPECT_TRUE(eventually([&] {
        return agents[0].command({"acl", "bootstrap"}, output) == 1 &&
               output.contains("operator upgrade finalize");
    })) << output;

    for (std::size_t i = 0; i < servers; ++i) {
        agents.run(i, earlier);
        ASSERT_TRUE(eventually([&] { return agents[i].send("GET", "/v1/jobs").status == 200; }));
    }
    expect_undisturbed();

    ASSERT_NO_FATAL_FAILURE(upgrade());
    ASSERT_TRUE(eventually([&] {
        return agents[0].command({"operator", "upgrade", "finalize"}, output) == 0;
    })) << output;
    ASSERT_TRUE(eventually([&] { return agents.try_bootstrap(); }));
    expect_undisturbed();  // the nodes still run release 0.2.0
}

}  // namespace
}  // namespace drover::agent::closing
