// Tests the HTTP routes for the event stream, the autopilot, and evaluating and purging a node.
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string job_without_tasks_to_run(const std::string& id) {
    return R"({"Job":{"ID":")" + id + R"(","TaskGroups":[{"Name":"g","Count":0,
"Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
}

TEST(EventStreamOverHttp, a_reader_gets_past_events_and_then_new_ones) {
    DevAgent agent;
    ASSERT_TRUE(agent.await_node());
    ASSERT_EQ(agent.send("PUT", "/v1/jobs", job_without_tasks_to_run("first")).status, 200U);
    io::HttpClientOptions options;
    options.address = "http://" + agent.address();
    std::string text;
    bool has_registered = false;
    const auto answer =
        (*io::HttpClient::create(options))
            ->stream("GET", "/v1/event/stream?topic=Job:first&topic=Job:second", {},
                     [&](std::string_view piece) {
                         text += piece;
                         if (!std::exchange(has_registered, true)) {
                             agent.send("PUT", "/v1/jobs", job_without_tasks_to_run("other"));
                             agent.send("PUT", "/v1/jobs", job_without_tasks_to_run("second"));
                         }
                         return !text.contains(R"("Key":"second")");
                     });
    ASSERT_TRUE(text.starts_with("{}\n")) << (answer ? answer->body : answer.error().message);
    EXPECT_FALSE(text.contains("other"));
    const auto line = schema::parse_json(text.substr(3, text.find('\n', 3) - 3));
    ASSERT_TRUE(line);
    const JsonValue& event = line->find("Events")->array()->at(0);
    EXPECT_EQ(text_at(event, "Type"), "JobRegistered");
    EXPECT_EQ(text_at(*event.find("Payload")->find("Job"), "ID"), "first");
    EXPECT_TRUE(text.contains(R"("Key":"second")"));

    EXPECT_EQ(agent.send("GET", "/v1/event/stream?topic=a:b:c").status, 400U);
    EXPECT_EQ(agent.send("GET", "/v1/event/stream?index=soon").status, 400U);
}

TEST(OperatorOverHttp, autopilot_supports_cas_and_a_purged_node_registers_again) {
    DevAgent agent;
    ASSERT_TRUE(agent.await_node());
    const std::string path = "/v1/operator/autopilot/configuration";
    JsonValue settings = agent.get(path);
    EXPECT_EQ(text_at(settings, "LastContactThreshold"), "200ms");
    const std::string cas = "?cas=" + schema::print_json(*settings.find("ModifyIndex"));
    settings.set("LastContactThreshold", "1s");
    EXPECT_EQ(agent.send("PUT", path + cas, schema::print_json(settings)).body, "true");
    EXPECT_EQ(agent.send("PUT", path + cas, schema::print_json(settings)).body, "false");
    EXPECT_EQ(text_at(agent.get(path), "LastContactThreshold"), "1s");
    EXPECT_EQ(agent.send("PUT", path, R"({"MinQuorum":-1})").status, 400U);
    EXPECT_EQ(agent.send("PUT", path, R"({"MinQuorom":3})").status, 400U);
    EXPECT_EQ(*agent.get("/v1/operator/autopilot/health").find("Healthy"), JsonValue{true});

    const std::string node = "/v1/node/" + text_at(agent.get("/v1/nodes").array()->at(0), "ID");
    EXPECT_EQ(agent.send("PUT", node + "/evaluate").status, 200U);
    EXPECT_EQ(agent.send("PUT", node + "/purge").status, 200U);
    EXPECT_TRUE(agent.await_node());
}

}  // namespace
}  // namespace drover::agent
