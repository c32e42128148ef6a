// Tests cluster membership and the output of `server members` when servers leave, crash and
// restart.
#include <gtest/gtest.h>

#include <sstream>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;

class Leaving : public testing::Test {
protected:
    void SetUp() override {
        if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    }

    // Returns the Raft voters that this server reports, as in "server-1 server-2 ".
    static std::string voters(const Machine& queried) {
        const Json answer = queried.get("/v1/operator/raft/configuration");
        std::set<std::string> names;
        for (const auto& peer : items(at(answer, {"Servers"}))) {
            if (at(peer, {"Voter"}) == Json{true}) names.insert(text(peer, {"Node"}));
        }
        std::string list;
        for (const auto& name : names) list += name.substr(0, name.find('.')) + " ";
        return list;
    }

    // Runs `server members` on the machine `on`, and returns the line for `server`.
    static std::string line_about(const std::string& server, const Machine& on) {
        std::string output;
        EXPECT_EQ(on.command({"server", "members"}, output), 0) << output;
        std::istringstream lines{output};
        for (std::string line; std::getline(lines, line);) {
            if (line.starts_with(server)) return line;
        }
        return {};
    }

    static bool says(const Machine& on, const std::string& server, const std::string& status) {
        return line_about(server, on).contains(status);
    }

    static bool takes_writes(const Machine& server, const std::string& job) {
        return server.api(std::chrono::seconds{5}).register_job(register_job(job, 1, 0)).fate ==
               Written::Fate::done;
    }
};

TEST_F(Leaving, one_of_two_servers_leads_alone_until_the_other_is_back) {
    Cluster cluster{AsTheyCome{{}, "leave_on_terminate = true\n", 2, 0}};
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    for (const std::size_t leaving : {0U, 1U}) {
        const Machine& staying = cluster.server(1 - leaving);
        Machine& other = cluster.server(leaving);
        ASSERT_TRUE(eventually([&] { return voters(staying) == "server-1 server-2 "; }));
        EXPECT_EQ(other.stop(), 0);
        EXPECT_TRUE(eventually([&] { return takes_writes(staying, "without-" + other.name()); }));
        EXPECT_EQ(voters(staying), staying.name() + " ");
        EXPECT_TRUE(says(staying, other.name(), "left")) << line_about(other.name(), staying);
        other.start();
    }
    ASSERT_TRUE(eventually([&] { return voters(cluster.server(0)) == "server-1 server-2 "; }));
    EXPECT_TRUE(eventually([&] { return cluster.agrees(); }));
}

TEST_F(Leaving, a_dead_server_is_removed_and_can_rejoin) {
    Cluster cluster{AsTheyCome{{}, "", 3, 0}};
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    Machine& dead = cluster.server(*cluster.leader());
    dead.kill();
    const Machine& other = cluster.server(dead.name() == "server-1" ? 1 : 0);
    EXPECT_TRUE(eventually([&] { return says(other, dead.name(), "failed"); }));
    // Wait twice, because a failed server is removed after one minute and eventually() also times
    // out after one minute.
    const auto removed = [&] { return !voters(other).contains(dead.name()); };
    EXPECT_TRUE(eventually(removed) || eventually(removed));
    EXPECT_TRUE(takes_writes(other, "meanwhile"));
    dead.start();
    EXPECT_TRUE(eventually([&] { return voters(other) == "server-1 server-2 server-3 "; }));
    EXPECT_TRUE(eventually([&] { return cluster.agrees() && cluster.know_each_other(); }));
}

TEST_F(Leaving, all_servers_see_each_other_as_alive_after_a_rolling_restart) {
    Cluster cluster{AsTheyCome{{}, "", 3, 0}};
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    for (std::size_t i = 0; i < cluster.server_count(); ++i) {
        EXPECT_EQ(cluster.server(i).stop(), 0);
        cluster.server(i).start();
        ASSERT_TRUE(eventually([&] { return cluster.leader().has_value() && cluster.agrees(); }));
    }
    for (const Machine* on : cluster.machines()) {
        for (const Machine* server : cluster.machines()) {
            EXPECT_TRUE(eventually([&] { return says(*on, server->name(), "alive"); }))
                << on->name() << " says: " << line_about(server->name(), *on);
        }
    }
}

}  // namespace
}  // namespace drover::agent::hosts
