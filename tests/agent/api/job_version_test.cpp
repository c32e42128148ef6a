// Versions of a job over HTTP: canaries promoted, going back, saying what is stable, and scaling.
#include <algorithm>

#include "tests/agent/api/client_types.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string job_text(const std::string& revision, int canaries) {
    return R"({"Job":{"ID":"web","Name":"web","Type":"service","Datacenters":["*"],"TaskGroups":[
{"Name":"g","Count":2,"Scaling":{"Enabled":true,"Min":1,"Max":4,"Type":"horizontal"},
"Tasks":[{"Name":"t","Driver":"mock_driver","Config":{"run_for":"1h"},
"Env":{"REVISION":")" +
           revision + R"("},"Resources":{"CPU":20,"MemoryMB":16}}],
"Update":{"MaxParallel":2,"HealthCheck":"task_states","MinHealthyTime":10000000,"Canary":)" +
           std::to_string(canaries) + R"(,"AutoRevert":true}}]}})";
}

class JobVersions : public testing::Test {
protected:
    JobVersions() { EXPECT_TRUE(agent_.await_node()); }

    JsonValue put(const std::string& target, const std::string& body, const std::string& kind) {
        return decoded(agent_.send("PUT", target, body), kind);
    }
    // What is refused with this status names what is wrong.
    void refused(const std::string& target, const std::string& body, unsigned status,
                 const std::string& part) {
        const auto response = agent_.send("PUT", target, body);
        EXPECT_EQ(response.status, status) << target << " " << body;
        EXPECT_NE(response.body.find(part), std::string::npos) << response.body;
    }
    // The id of the deployment of that version, once it has that status.
    std::string deployment(std::int64_t version, const std::string& status) {
        std::string id;
        EXPECT_TRUE(agent_.await("/v1/job/web/deployment",
                                 [&](const JsonValue& one) {
                                     if (one.is_null() ||
                                         *one.find("JobVersion")->integer() != version)
                                         return false;
                                     id = text_at(one, "ID");
                                     return text_at(one, "Status") == status;
                                 }))
            << "version " << version << " " << status;
        return id;
    }
    std::int64_t version() { return *agent_.get("/v1/job/web").find("Version")->integer(); }
    bool stable(std::size_t newest) {
        return *agent_.get("/v1/job/web/versions")
                    .find("Versions")
                    ->array()
                    ->at(newest)
                    .find("Stable")
                    ->boolean();
    }
    std::int64_t scale_fact(const char* name) {
        const auto status =
            decoded(agent_.send("GET", "/v1/job/web/scale"), "JobScaleStatusResponse");
        return *status.find("TaskGroups")->find("g")->find(name)->integer();
    }

    DevAgent agent_;
};

TEST_F(JobVersions, canaries_wait_for_promotion_and_a_failed_deployment_goes_back) {
    put("/v1/jobs", job_text("a", 1), "JobRegisterResponse");
    deployment(0, "successful");
    put("/v1/jobs", job_text("b", 1), "JobRegisterResponse");
    const std::string second = deployment(1, "running");
    const std::string promote = R"({"DeploymentID":")" + second + R"(","All":true})";
    EXPECT_TRUE(agent_.await("/v1/deployment/" + second, [](const JsonValue& one) {
        return *one.find("TaskGroups")->find("g")->find("HealthyAllocs")->integer() == 1;
    }));
    const auto promoted =
        put("/v1/deployment/promote/" + second, promote, "DeploymentUpdateResponse");
    EXPECT_FALSE(text_at(promoted, "EvalID").empty());
    EXPECT_TRUE(promoted.find("RevertedJobVersion")->is_null());
    deployment(1, "successful");
    refused("/v1/deployment/promote/" + second, promote, 400, "can't promote terminal deployment");
    EXPECT_EQ(agent_.send("PUT", "/v1/deployment/fail/" + second).body,
              "can't fail terminal deployment");

    put("/v1/jobs", job_text("c", 1), "JobRegisterResponse");
    const std::string third = deployment(2, "running");
    refused("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"}})", 400,
            "blocked due to active deployment " + third);
    refused("/v1/deployment/unblock/" + third, "{}", 400, "waits for other regions");
    const auto failed = put("/v1/deployment/fail/" + third, "", "DeploymentUpdateResponse");
    EXPECT_EQ(*failed.find("RevertedJobVersion")->integer(), 1);
    EXPECT_EQ(version(), 3);
}

TEST_F(JobVersions, an_earlier_version_is_registered_again) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    deployment(0, "successful");
    put("/v1/jobs", job_text("b", 0), "JobRegisterResponse");
    deployment(1, "successful");
    const std::string path = "/v1/job/web/revert";
    refused(path, R"({"JobID":"else","JobVersion":0})", 400,
            "JobID is \"else\", but the path names \"web\"");
    refused(path, R"({"JobID":"web"})", 400, "JobVersion is missing");
    refused(path, R"({"JobID":"web","JobVersion":-1})", 400, "whole number");
    refused(path, R"({"JobID":"web","JobVersion":1})", 400, "it is the current one");
    refused(path, R"({"JobID":"web","JobVersion":7})", 404, "has no version 7");
    refused(path, R"({"JobID":"web","JobVersion":0,"EnforcePriorVersion":3})", 400,
            "current job has version 1; enforcing version 3");
    EXPECT_EQ(version(), 1);
    const auto written = put(path, R"({"JobID":"web","JobVersion":0,"EnforcePriorVersion":1})",
                             "JobRegisterResponse");
    EXPECT_FALSE(text_at(written, "EvalID").empty());
    EXPECT_EQ(version(), 2);
    deployment(2, "successful");
    const auto env = agent_.get("/v1/job/web").find("TaskGroups")->array()->front();
    EXPECT_EQ(text_at(*env.find("Tasks")->array()->front().find("Env"), "REVISION"), "a");
}

TEST_F(JobVersions, operators_say_what_is_stable) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    deployment(0, "successful");
    EXPECT_TRUE(stable(0));
    const std::string path = "/v1/job/web/stable";
    put(path, R"({"JobID":"web","JobVersion":0,"Stable":false})", "JobStabilityResponse");
    EXPECT_FALSE(stable(0));
    put(path, R"({"JobID":"web","JobVersion":0,"Stable":true})", "JobStabilityResponse");
    EXPECT_TRUE(stable(0));
    refused(path, R"({"JobID":"web","JobVersion":4,"Stable":true})", 404, "has no version 4");
    refused(path, R"({"JobID":"web","JobVersion":0})", 400, "Stable must be true or false");
    EXPECT_EQ(version(), 0) << "stability makes no new version";
}

TEST_F(JobVersions, a_group_is_scaled_within_its_limits) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    deployment(0, "successful");
    const std::string path = "/v1/job/web/scale";
    const auto body = [](const std::string& count, const std::string& more = "") {
        return R"({"Count":)" + count + R"(,"Target":{"Job":"web","Group":"g"})" + more + "}";
    };
    refused(path, body("5"), 400, "greater than scaling policy maximum: 5 > 4");
    refused(path, body("0"), 400, "less than scaling policy minimum: 0 < 1");
    refused(path, body("-1"), 400, "count -1");
    refused(path, body("3", R"(,"JobModifyIndex":1)"), 500, "conflicting job modify index");
    refused(path, R"({"Count":3,"Target":{"Job":"web","Group":"x"}})", 400, "task group \"x\"");
    refused(path, R"({"Count":3,"Target":{"Job":"x","Group":"g"}})", 400,
            "job ID in payload did not match URL");
    refused(path, R"({"Count":3,"Target":{"Namespace":"x","Group":"g"}})", 400,
            "namespace in payload did not match request");
    refused(path, body("3", R"(,"Error":true)"), 400, "leave Count out, or Error");
    refused(path, body("\"3\""), 400, "Count");
    refused("/v1/job/none/scale", R"({"Count":3,"Target":{"Group":"g"}})", 404, "job not found");
    EXPECT_EQ(scale_fact("Desired"), 2);
    put(path, body("3"), "JobRegisterResponse");
    EXPECT_EQ(version(), 1);
    EXPECT_EQ(scale_fact("Desired"), 3);
    deployment(1, "successful");
    EXPECT_EQ(scale_fact("Running"), 3);
    put(path, body("6", R"(,"PolicyOverride":true)"), "JobRegisterResponse");
    deployment(2, "successful");
    EXPECT_EQ(scale_fact("Desired"), 6);
    EXPECT_EQ(agent_.send("GET", "/v1/job/none/scale").status, 404U);
}

TEST_F(JobVersions, what_was_said_of_a_count_is_told_with_it) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    deployment(0, "successful");
    const std::string path = "/v1/job/web/scale";
    EXPECT_TRUE(agent_.get(path).find("TaskGroups")->find("g")->find("Events")->is_null());
    const auto scaled = put(
        path,
        R"({"Count":3,"Message":"busy","Meta":{"load":[0.9,{"on":"cpu"}]},"Target":{"Group":"g"}})",
        "JobRegisterResponse");
    const auto noted =
        put(path, R"({"Message":"no metrics","Error":true,"Target":{"Job":"web","Group":"g"}})",
            "JobRegisterResponse");
    EXPECT_TRUE(text_at(noted, "EvalID").empty());
    const auto status = decoded(agent_.send("GET", path), "JobScaleStatusResponse");
    const auto& events = *status.find("TaskGroups")->find("g")->find("Events")->array();
    ASSERT_EQ(events.size(), 2U);
    EXPECT_EQ(text_at(events[0], "Message"), "no metrics");
    EXPECT_TRUE(*events[0].find("Error")->boolean());
    EXPECT_TRUE(events[0].find("Count")->is_null());
    EXPECT_TRUE(events[0].find("EvalID")->is_null());
    EXPECT_EQ(*events[0].find("PreviousCount")->integer(), 3);
    EXPECT_EQ(*events[1].find("Count")->integer(), 3);
    EXPECT_EQ(*events[1].find("PreviousCount")->integer(), 2);
    EXPECT_EQ(text_at(events[1], "EvalID"), text_at(scaled, "EvalID"));
    EXPECT_EQ(schema::print_json(*events[1].find("Meta")), R"({"load":[0.9,{"on":"cpu"}]})");
}

TEST_F(JobVersions, scaling_policies_are_those_of_the_jobs) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    const auto list = [this](const std::string& parameters) {
        const auto listed = decoded(agent_.send("GET", "/v1/scaling/policies" + parameters),
                                    "[]ScalingPolicyListStub");
        return *listed.array();
    };
    EXPECT_EQ(list("?job=none").size(), 0U);
    EXPECT_EQ(list("?type=vertical_cpu").size(), 0U);
    const auto found = list("?job=web&type=horizontal&namespace=*");
    ASSERT_EQ(found.size(), 1U);
    const std::string id = text_at(found[0], "ID");
    EXPECT_EQ(list("?prefix=" + id.substr(0, 8)).size(), 1U);
    const auto whole = decoded(agent_.send("GET", "/v1/scaling/policy/" + id), "ScalingPolicy");
    EXPECT_TRUE(*whole.find("Enabled")->boolean());
    EXPECT_EQ(*whole.find("Max")->integer(), 4);
    EXPECT_EQ(schema::print_json(*whole.find("Target")),
              R"({"Group":"g","Job":"web","Namespace":"default"})");
    EXPECT_EQ(whole.find("Namespace"), nullptr);
    EXPECT_EQ(agent_.send("GET", "/v1/scaling/policy/" + std::string{"none"}).status, 404U);

    const auto index = std::to_string(*whole.find("ModifyIndex")->integer());
    EXPECT_EQ(agent_.send("DELETE", "/v1/job/web").status, 200U);
    // Waits, where it must, until the job has stopped.
    const auto later = agent_.get("/v1/scaling/policy/" + id + "?wait=20s&index=" + index);
    EXPECT_FALSE(*later.find("Enabled")->boolean());
    EXPECT_EQ(agent_.send("DELETE", "/v1/job/web?purge=true").status, 200U);
    EXPECT_EQ(agent_.send("GET", "/v1/scaling/policy/" + id).status, 404U);
}

TEST_F(JobVersions, the_evaluation_of_an_unchanged_job_names_its_deployment) {
    put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    const std::string first = deployment(0, "successful");
    const auto again = put("/v1/jobs", job_text("a", 0), "JobRegisterResponse");
    const std::string target = "/v1/evaluation/" + text_at(again, "EvalID");
    ASSERT_TRUE(agent_.await(
        target, [](const JsonValue& one) { return text_at(one, "Status") == "complete"; }));
    const JsonValue evaluation = agent_.get(target);
    EXPECT_EQ(text_at(evaluation, "DeploymentID"), first);
}

TEST_F(JobVersions, each_keeps_the_text_that_it_was_written_as) {
    const auto registration = [](const std::string& revision, const std::string& source) {
        auto body = schema::parse_json(job_text(revision, 0));
        body->set("Submission",
                  JsonValue::Object{{"Source", source},
                                    {"Format", "hcl2"},
                                    {"VariableFlags", JsonValue::Object{{"count", "2"}}}});
        return schema::print_json(*body);
    };
    put("/v1/jobs", registration("1", "job \"web\" { # the first"), "JobRegisterResponse");
    put("/v1/jobs", registration("2", "job \"web\" { # the second"), "JobRegisterResponse");
    const JsonValue first = agent_.get("/v1/job/web/submission?version=0");
    EXPECT_EQ(text_at(first, "Source"), "job \"web\" { # the first");
    EXPECT_EQ(text_at(*first.find("VariableFlags"), "count"), "2");
    EXPECT_EQ(text_at(agent_.get("/v1/job/web/submission?version=1"), "Source"),
              "job \"web\" { # the second");
    deployment(1, "successful");
    put("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"}})", "JobRegisterResponse");
    put("/v1/job/web/revert", R"({"JobID":"web","JobVersion":0})", "JobRegisterResponse");
    EXPECT_EQ(agent_.send("DELETE", "/v1/job/web").status, 200U);
    const auto source = [&](const std::string& number) {
        return text_at(agent_.get("/v1/job/web/submission?version=" + number), "Source");
    };
    EXPECT_EQ(source("2"), "job \"web\" { # the second") << "scaled";
    EXPECT_EQ(source("3"), "job \"web\" { # the first") << "reverted";
    EXPECT_EQ(source("4"), "job \"web\" { # the first") << "stopped";
    EXPECT_EQ(agent_.send("GET", "/v1/job/web/submission?version=x").status, 400U);
    EXPECT_EQ(agent_.send("DELETE", "/v1/job/web?purge=true").status, 200U);
    EXPECT_EQ(agent_.send("GET", "/v1/job/web/submission?version=1").status, 404U);
    // More than is kept: the job runs all the same.
    const JsonValue large =
        put("/v1/jobs", registration("3", std::string((1 << 20) + 1, '#')), "JobRegisterResponse");
    EXPECT_NE(text_at(large, "Warnings").find("discarded"), std::string::npos);
}

}  // namespace
}  // namespace drover::agent
