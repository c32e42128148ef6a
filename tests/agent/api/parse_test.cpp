// Tests the HTTP routes that parse and validate job files.
#include <gtest/gtest.h>

#include "engine/schema/json.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string parse_request(const std::string& hcl, bool canonicalize) {
    return schema::print_json(JsonValue::Object{{"JobHCL", hcl}, {"Canonicalize", canonicalize}});
}

TEST(ParseOverHttp, time_and_uuid_functions_work_and_the_job_has_a_name) {
    DevAgent agent;
    const std::string hcl = R"(job "fresh" {
  type = "batch"
  meta {
    run  = uuidv4()
    date = formatdate("YYYY", timestamp())
    yaml = yamldecode("a: {b: 1.5}").a.b
  }
})";
    std::string before;
    for (const bool canonicalize : {false, true}) {
        const auto response = agent.send("PUT", "/v1/jobs/parse", parse_request(hcl, canonicalize));
        ASSERT_EQ(response.status, 200U) << response.body;
        const auto job = schema::parse_json(response.body);
        ASSERT_TRUE(job);
        EXPECT_EQ(text_at(*job, "Name"), "fresh");
        const JsonValue& meta = *job->find("Meta");
        const std::string run = text_at(meta, "run");
        EXPECT_EQ(run.size(), 36U) << run;
        EXPECT_NE(run, before);
        before = run;
        EXPECT_TRUE(text_at(meta, "date").starts_with("2"));
        EXPECT_EQ(text_at(meta, "yaml"), "1.5");
    }
}

TEST(ValidateOverHttp, an_empty_job_returns_200_with_validation_errors) {
    DevAgent agent;
    const auto response = agent.send("PUT", "/v1/validate/job", R"({"Job":{}})");
    ASSERT_EQ(response.status, 200U) << response.body;
    const auto json = schema::parse_json(response.body);
    ASSERT_TRUE(json);
    ASSERT_NE(json->find("ValidationErrors")->array(), nullptr);
    EXPECT_TRUE(response.body.contains("id is missing"));
    EXPECT_EQ(agent.send("PUT", "/v1/validate/job", "{}").status, 400U);
}

TEST(ValidateOverHttp, an_unknown_time_zone_is_invalid) {
    DevAgent agent;
    const std::string job = R"({"Job":{"ID":"a","Type":"batch","Datacenters":["dc1"],
"Periodic":{"Enabled":true,"SpecType":"cron","Specs":["@daily"],"TimeZone":"America/Nowhere"},
"TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
    const auto checked = agent.send("PUT", "/v1/validate/job", job);
    EXPECT_EQ(checked.status, 200U);
    EXPECT_TRUE(checked.body.contains("America/Nowhere")) << checked.body;
    EXPECT_NE(agent.send("PUT", "/v1/jobs", job).status, 200U);
}

}  // namespace
}  // namespace drover::agent
