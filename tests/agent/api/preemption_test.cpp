// A job that is more important than another, on a node that holds only one of them: who would give
// way is told before, and who did afterwards.
#include "tests/agent/api/client_types.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string job_text(const std::string& id, int priority, std::int64_t memory) {
    return R"({"Diff":true,"Job":{"ID":")" + id + R"(","Name":")" + id +
           R"(","Type":"service","Datacenters":["*"],"Priority":)" + std::to_string(priority) +
           R"(,"TaskGroups":[{"Name":"g","Count":1,"Tasks":[{"Name":"t","Driver":"mock_driver",
"Config":{"run_for":"1h"},"Resources":{"CPU":20,"MemoryMB":)" +
           std::to_string(memory) + "}}]}]}}";
}

std::int64_t memory_of(const JsonValue& node) {
    return *node.find("NodeResources")->find("Memory")->find("MemoryMB")->integer();
}

TEST(Preemption, a_plan_tells_who_would_give_way_and_then_both_sides_tell_it) {
    DevAgent agent;
    std::int64_t memory = 0;
    ASSERT_TRUE(agent.await("/v1/nodes?resources=true", [&](const JsonValue& nodes) {
        if (nodes.array()->empty() || text_at(nodes.array()->front(), "Status") != "ready")
            return false;
        memory = memory_of(nodes.array()->front());
        return true;
    }));
    const std::string enable = R"({"PreemptionConfig":{"ServiceSchedulerEnabled":true}})";
    ASSERT_EQ(agent.send("PUT", "/v1/operator/scheduler/configuration", enable).status, 200U);
    const auto allocation_of = [&](const std::string& job, const std::string& desired) {
        JsonValue found;
        EXPECT_TRUE(agent.await("/v1/job/" + job + "/allocations",
                                [&](const JsonValue& list) {
                                    if (list.array()->empty()) return false;
                                    found = list.array()->front();
                                    return text_at(found, "DesiredStatus") == desired;
                                }))
            << job << " " << desired;
        return found;
    };
    ASSERT_EQ(agent.send("PUT", "/v1/jobs", job_text("lesser", 20, memory * 6 / 10)).status, 200U);
    const std::string lesser = text_at(allocation_of("lesser", "run"), "ID");

    const std::string greater = job_text("greater", 70, memory * 6 / 10);
    const auto response = agent.send("PUT", "/v1/job/greater/plan", greater);
    ASSERT_EQ(response.status, 200U) << response.body;
    const auto plan = decoded(response, "JobPlanResponse");
    const JsonValue* const preempted = plan.find("Annotations")->find("PreemptedAllocs");
    ASSERT_NE(preempted->array(), nullptr) << response.body;
    ASSERT_EQ(preempted->array()->size(), 1U);
    EXPECT_EQ(text_at(preempted->array()->front(), "ID"), lesser);
    EXPECT_EQ(text_at(preempted->array()->front(), "JobType"), "service");
    EXPECT_EQ(text_at(allocation_of("lesser", "run"), "PreemptedByAllocation"), "");

    ASSERT_EQ(agent.send("PUT", "/v1/jobs", greater).status, 200U);
    const auto placed = allocation_of("greater", "run");
    EXPECT_EQ(text_at(allocation_of("lesser", "evict"), "PreemptedByAllocation"),
              text_at(placed, "ID"));
    EXPECT_EQ(schema::print_json(*placed.find("PreemptedAllocations")), "[\"" + lesser + "\"]");
}

}  // namespace
}  // namespace drover::agent
