// The directories of the release before today's, opened by today's agents: nothing is lost, and
// what ran goes on running. Until the upgrade is finalized the way back is open as well.
#include <unistd.h>

#include "tests/e2e/upgrade/contents.hpp"
#include "tests/e2e/upgrade/life.hpp"

namespace drover::agent::releases {
namespace {

using cluster::eventually;

class PreviousData : public testing::Test {
protected:
    void SetUp() override {
        if (const auto why = why_not_previous(); !why.empty()) GTEST_SKIP() << why;
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
    }
};

TEST_F(PreviousData, is_opened_whole_while_its_tasks_go_on_and_is_given_back) {
    Agents agents{1};
    Agent& server = agents.servers().front();
    agents.run(previous());
    ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
    live(agents, previous());
    const auto tasks = tasks_of(agents, "web");
    ASSERT_EQ(tasks.size(), 3U);

    for (const Program* next : {&todays(), &previous(), &todays()}) {
        SCOPED_TRACE("opened by " + next->release);
        const Json before = contents(agents);
        agents.client().kill();  // first, so that it has no time to tell anything new
        server.stop();
        server.run(*next);
        ASSERT_TRUE(eventually([&] { return server.api().get("/v1/jobs").has_value(); }));
        EXPECT_EQ(difference(before, contents(agents)), "");
        agents.client().run(*next);
        ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
        EXPECT_EQ(tasks_of(agents, "web"), tasks);
    }
    // Only who holds its tasks can end them.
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
