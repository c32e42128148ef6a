// Starts current agents on the previous release's data directories, and checks that no state is
// lost and tasks keep running. A downgrade must also work until the upgrade is finalized.

#include "tests/e2e/upgrade/contents.hpp"
#include "tests/e2e/upgrade/life.hpp"

namespace drover::agent::releases {
namespace {

using cluster::eventually;

using PreviousData = WithPreviousRelease;

TEST_F(PreviousData, survives_upgrade_and_downgrade_while_tasks_run) {
    Agents agents{1};
    Machine& server = agents.server(0);
    agents.run(previous());
    ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
    populate(agents, previous());
    const auto tasks = agents.tasks_of("web");
    ASSERT_EQ(tasks.size(), 3U);

    for (const Program* next : {&current(), &previous(), &current()}) {
        SCOPED_TRACE("opened by " + next->release);
        agents.client(0).kill();  // kill the node first, so that it reports no further updates
        // The node's return has caused evaluations, which the next release would complete.
        ASSERT_TRUE(eventually([&] {
            const auto evaluations = agents.get("/v1/evaluations?namespace=*&status=pending");
            return evaluations && cluster::items(*evaluations).empty();
        }));
        const Json before = contents(agents);
        server.restart(next->path);
        ASSERT_TRUE(eventually([&] { return server.api().get("/v1/jobs").has_value(); }));
        EXPECT_EQ(difference(before, contents(agents)), "");
        agents.client(0).restart(next->path);
        ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
        EXPECT_EQ(agents.tasks_of("web"), tasks);
    }
    // The node can stop the tasks only if it has reattached to them.
    ASSERT_TRUE(server.api().remove("/v1/job/web"));
    EXPECT_TRUE(eventually([&] {
        const auto allocations = agents.get("/v1/job/web/allocations");
        return allocations &&
               std::ranges::all_of(cluster::items(*allocations), [](const Json& one) {
                   return cluster::text(one, {"ClientStatus"}) == "complete";
               });
    }));
}

}  // namespace
}  // namespace drover::agent::releases
