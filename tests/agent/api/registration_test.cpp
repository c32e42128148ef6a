// Tests how a job registration chooses its region, and its warnings about ineffective settings.
#include <gtest/gtest.h>

#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

class Registration : public testing::Test {
protected:
    io::HttpResponse put(const std::string& members, const std::string& target = "/v1/jobs") {
        return agent_.send(
            "PUT", target,
            R"({"Job":{"ID":"a","Name":"a","Type":"batch","Datacenters":["dc1"],)" + members +
                R"("TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver",)"
                R"("Resources":{"CPU":20,"MemoryMB":32,"MemoryMaxMB":64}}]}]}})");
    }
    DevAgent agent_;
};

TEST_F(Registration, is_for_the_region_that_the_job_names) {
    const auto elsewhere = put(R"("Region":"eu",)");
    EXPECT_NE(elsewhere.status, 200U);
    EXPECT_TRUE(elsewhere.body.contains("No path to region \"eu\"")) << elsewhere.body;
    EXPECT_NE(put("", "/v1/jobs?region=eu").status, 200U);
    EXPECT_EQ(put(R"("Region":"global",)").status, 200U);
    EXPECT_EQ(put(R"("Region":"eu",)", "/v1/jobs?region=global").status, 200U);
    EXPECT_EQ(text_at(agent_.get("/v1/job/a"), "Region"), "global");
}

TEST_F(Registration, warns_that_memory_max_needs_oversubscription) {
    EXPECT_TRUE(put("").body.contains("memory_max has no effect"));
    ASSERT_EQ(agent_
                  .send("PUT", "/v1/operator/scheduler/configuration",
                        R"({"MemoryOversubscriptionEnabled":true})")
                  .status,
              200U);
    EXPECT_FALSE(put("").body.contains("memory_max has no effect"));
}

}  // namespace
}  // namespace drover::agent
