// Tests the previous release's CLI against current agents, because operators often upgrade servers
// before their workstations.
#include <unistd.h>

#include "engine/base/strings.hpp"
#include "tests/e2e/upgrade/life.hpp"

namespace drover::agent::releases {
namespace {

using cluster::items;
using cluster::text;

struct CliCase {
    std::vector<std::string> words;
    std::string expected;  // a substring of the expected output
    int code = 0;
};

class PreviousCommandLine : public testing::Test {
protected:
    void SetUp() override {
        if (const auto why = previous_skip_reason(); !why.empty()) GTEST_SKIP() << why;
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
        agents.emplace(1);
        agents->run(current());
        ASSERT_TRUE(cluster::eventually([&] { return agents->is_ready(); }));
        populate(*agents, previous());
    }

    void expect_all(const std::vector<CliCase>& table) {
        for (const CliCase& one : table) {
            SCOPED_TRACE(joined(one.words, " "));
            std::string output;
            EXPECT_EQ(agents->server(0).command(one.words, output, previous().path), one.code)
                << output;
            EXPECT_TRUE(output.contains(one.expected)) << output;
        }
    }
    std::string first_id(const std::string& path) {
        const auto list = agents->get(path);
        return list && !items(*list).empty() ? text(items(*list).front(), {"ID"}) : "";
    }
    std::string file(const std::string& name) { return agents->server(0).directory() / name; }

    std::optional<Agents> agents;
};

TEST_F(PreviousCommandLine, read_commands_work) {
    const std::string allocation = first_id("/v1/job/web/allocations");
    const std::string evaluation = first_id("/v1/job/web/evaluations");
    const std::string deployment = first_id("/v1/job/web/deployments");
    const std::string node = first_id("/v1/nodes");
    expect_all({{{"job", "status"}, "nightly"},
                {{"job", "status", "web"}, "Allocations"},
                {{"job", "history", "web"}, "Version"},
                {{"job", "inspect", "web"}, "\"TaskGroups\""},
                {{"job", "allocs", "web"}, "running"},
                {{"job", "deployments", "web"}, "successful"},
                {{"job", "validate", file("web.hcl")}, "successful"},
                {{"job", "plan", file("web.hcl")}, "Count: \"3\" => \"2\"", 1},
                {{"job", "scaling-events", "web"}, "group"},
                {{"scaling", "policy", "list"}, ""},
                {{"alloc", "status", allocation}, "Task \"main\" is \"running\""},
                {{"alloc", "logs", allocation}, "started "},
                {{"eval", "list"}, "complete"},
                {{"eval", "status", evaluation}, "complete"},
                {{"deployment", "list"}, "web"},
                {{"deployment", "status", deployment}, "successful"},
                {{"node", "status"}, "client"},
                {{"node", "status", node}, "raw_exec"},
                {{"node", "pool", "list"}, "edge"},
                {{"node", "pool", "info", "edge"}, "near the users"},
                {{"node", "pool", "nodes", "default"}, "client"},
                {{"node", "pool", "jobs", "default"}, "web"},
                {{"namespace", "list"}, "team"},
                {{"namespace", "status", "team"}, "a team of ours"},
                {{"namespace", "inspect", "team"}, "a team of ours"},
                {{"server", "members"}, "alive"},
                {{"operator", "raft", "list-peers"}, "leader"},
                {{"operator", "raft", "state"}, current().release},
                {{"operator", "scheduler", "get-config"}, "true"},
                {{"operator", "upgrade", "status"}, "nothing to finalize"},
                {{"operator", "upgrade", "finalize"}, "The cluster is at feature level"}});
}

TEST_F(PreviousCommandLine, write_commands_work) {
    const std::string allocation = first_id("/v1/job/web/allocations");
    const std::string node = first_id("/v1/nodes");
    const std::string snapshot = file("state.snap");
    expect_all({{{"operator", "snapshot", "save", snapshot}, snapshot},
                {{"job", "run", file("web.hcl")}, "successful"},
                {{"job", "revert", "-detach", "web", "first"}, "valuation"},
                {{"job", "eval", "-detach", "web"}, "Created eval ID"},
                {{"job", "periodic", "force", "-detach", "nightly"}, "valuation"},
                {{"job", "tag", "unset", "-name", "first", "web"}, ""},
                {{"alloc", "stop", "-detach", allocation}, "-"},
                {{"node", "eligibility", "-disable", node}, "ineligible"},
                {{"node", "eligibility", "-enable", node}, "eligible"},
                {{"node", "drain", "-enable", "-detach", "-yes", node}, ""},
                {{"node", "drain", "-disable", "-yes", node}, ""},
                {{"job", "stop", "-detach", "web"}, "-"},
                {{"job", "stop", "-purge", "-detach", "nightly"}, ""},
                {{"namespace", "delete", "team"}, "team"},
                {{"node", "pool", "delete", "edge"}, "edge"},
                {{"system", "reconcile", "summaries"}, ""},
                {{"system", "gc"}, ""},
                {{"operator", "snapshot", "restore", snapshot}, ""},
                {{"namespace", "list"}, "team"},
                {{"job", "status", "web"}, "running"}});
}

}  // namespace
}  // namespace drover::agent::releases
