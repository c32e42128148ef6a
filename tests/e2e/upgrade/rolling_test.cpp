// Upgrades three servers from the previous release one at a time and downgrades them again, while
// tasks run and jobs are written. After the upgrade is finalized, the previous release must refuse
// to start.

#include "engine/state/features.hpp"
#include "tests/e2e/upgrade/life.hpp"

namespace drover::agent::releases {
namespace {

using cluster::eventually;
using cluster::number;

using RollingUpgrade = WithPreviousRelease;

TEST_F(RollingUpgrade, upgrades_and_downgrades_one_server_at_a_time_until_finalized) {
    Agents agents{3};
    agents.run(previous());
    ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
    agents.write(cluster::job("web", 2));
    ASSERT_TRUE(eventually([&] { return agents.runs("web", 2); }));
    const auto tasks = agents.tasks_of("web");

    std::size_t written = 0;
    const auto replace_all = [&](const Program& program) {
        for (std::size_t i = 0; i < agents.server_count(); ++i) {
            Machine& server = agents.server(i);
            SCOPED_TRACE(server.name() + " goes to " + program.release);
            server.restart(program.path);
            agents.write(cluster::register_job("job-" + std::to_string(++written), 1, 0));
            ASSERT_TRUE(eventually([&] { return agents.is_ready() && agents.agrees(); }));
        }
        agents.client(0).restart(program.path);
        ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
        EXPECT_EQ(agents.tasks_of("web"), tasks);
        for (std::size_t i = 1; i <= written; ++i) {
            EXPECT_TRUE(agents.get("/v1/job/job-" + std::to_string(i))) << i;
        }
    };
    for (const Program* next : {&current(), &previous(), &current()}) {
        ASSERT_NO_FATAL_FAILURE(replace_all(*next));
    }

    const std::string status = expect_success(agents, current(), {"operator", "upgrade", "status"});
    EXPECT_TRUE(status.contains("possible, to release " + previous().release)) << status;
    expect_success(agents, current(), {"operator", "upgrade", "finalize"});
    const auto level = agents.get("/v1/operator/upgrade/status");
    ASSERT_TRUE(level);
    EXPECT_EQ(number(*level, {"Level"}), state::newest_level);

    Machine& late = agents.server(2);
    late.restart(previous().path);
    ASSERT_TRUE(eventually([&] { return !late.runs(); })) << "it must not serve anything";
    const std::string needed = "needs feature level " + std::to_string(state::newest_level);
    EXPECT_TRUE(late.logged().contains(needed));
    EXPECT_TRUE(late.logged().contains("start the release that it was upgraded to"));
    late.restart(current().path);
    EXPECT_TRUE(eventually([&] { return agents.is_ready() && agents.agrees(); }));
    EXPECT_EQ(agents.tasks_of("web"), tasks);
}

}  // namespace
}  // namespace drover::agent::releases
