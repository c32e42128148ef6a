// Node pools and namespaces over HTTP, as the Go client asks for them and decodes the answers.
#include "tests/agent/api/client_types.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

class NamesApi : public testing::Test {
protected:
    static void SetUpTestSuite() {
        agent_ = new DevAgent;
        ASSERT_TRUE(agent_->await_node());
    }
    static void TearDownTestSuite() { delete agent_; }

    static JsonValue get(const std::string& target, const std::string& kind) {
        return decoded(agent_->send("GET", target), kind);
    }
    static void written(const std::string& method, const std::string& target,
                        const std::string& body = {}) {
        const auto response = agent_->send(method, target, body);
        EXPECT_EQ(response.status, 200U) << method << " " << target << ": " << response.body;
        EXPECT_EQ(response.body, "");
        EXPECT_NE(io::find_header(response.headers, "X-Nomad-Index"), nullptr);
    }
    static void refused(const std::string& method, const std::string& target, unsigned status,
                        const std::string& words, const std::string& body = {}) {
        const auto response = agent_->send(method, target, body);
        EXPECT_EQ(response.status, status) << method << " " << target << ": " << response.body;
        EXPECT_NE(response.body.find(words), std::string::npos) << response.body;
    }
    static std::vector<std::string> names(const JsonValue& list, const char* member = "Name") {
        std::vector<std::string> all;
        for (const auto& one : *list.array()) all.push_back(text_at(one, member));
        return all;
    }

    static inline DevAgent* agent_ = nullptr;
};

using Names = std::vector<std::string>;

std::string job_in(const std::string& id, const std::string& more) {
    return R"({"Job":{"ID":")" + id + R"(","Name":")" + id +
           R"(","Type":"service","Datacenters":["dc1"],)" + more +
           R"("TaskGroups":[{"Name":"g","Count":1,"Tasks":[{"Name":"t","Driver":"mock_driver",)"
           R"("Config":{"run_for":"1h"}}]}]}})";
}

TEST_F(NamesApi, a_pool_is_made_read_changed_and_deleted) {
    EXPECT_EQ(names(get("/v1/node/pools", "[]NodePool")), (Names{"all", "default"}));
    written("PUT", "/v1/node/pools",
            R"({"Name":"gpu","Description":"cards","Meta":{"owner":"me"},
"SchedulerConfiguration":{"SchedulerAlgorithm":"spread","MemoryOversubscriptionEnabled":null}})");
    const auto made = get("/v1/node/pool/gpu", "NodePool");
    EXPECT_EQ(text_at(made, "Description"), "cards");
    EXPECT_EQ(text_at(*made.find("Meta"), "owner"), "me");
    const JsonValue& scheduler = *made.find("SchedulerConfiguration");
    EXPECT_EQ(text_at(scheduler, "SchedulerAlgorithm"), "spread");
    EXPECT_TRUE(scheduler.find("MemoryOversubscriptionEnabled")->is_null());
    written("POST", "/v1/node/pool/gpu", R"({"Name":"gpu"})");
    EXPECT_EQ(text_at(get("/v1/node/pool/gpu", "NodePool"), "Description"), "");
    EXPECT_EQ(names(get("/v1/node/pools?prefix=g", "[]NodePool")), (Names{"gpu"}));
    refused("PUT", "/v1/node/pool/gpu", 400, "Node pool name does not match request path",
            R"({"Name":"cpu"})");
    refused("PUT", "/v1/node/pools", 400, "built in", R"({"Name":"default"})");
    refused("PUT", "/v1/node/pools", 400, "Request body is empty");
    written("DELETE", "/v1/node/pool/gpu");
    refused("GET", "/v1/node/pool/gpu", 404, "node pool not found");
    refused("DELETE", "/v1/node/pool/gpu", 404, "not found");
    refused("DELETE", "/v1/node/pool/default", 400, "built in");
    refused("DELETE", "/v1/node/pools", 405, "Invalid method");
}

TEST_F(NamesApi, a_pool_shows_its_nodes_and_the_jobs_of_every_namespace) {
    written("PUT", "/v1/node/pools", R"({"Name":"busy"})");
    written("PUT", "/v1/namespace", R"({"Name":"team"})");
    for (const char* where : {"default", "team"}) {
        const auto response =
            agent_->send("PUT", std::string{"/v1/jobs?namespace="} + where,
                         job_in(std::string{"in-"} + where, R"("NodePool":"busy",)"));
        EXPECT_EQ(response.status, 200U) << response.body;
    }
    EXPECT_EQ(get("/v1/node/pool/default/nodes", "[]NodeListStub").array()->size(), 1U);
    EXPECT_EQ(get("/v1/node/pool/all/nodes", "[]NodeListStub").array()->size(), 1U);
    EXPECT_EQ(get("/v1/node/pool/busy/nodes", "[]NodeListStub").array()->size(), 0U);
    EXPECT_EQ(names(get("/v1/node/pool/busy/jobs", "[]JobListStub"), "ID"), (Names{"in-default"}));
    EXPECT_EQ(names(get("/v1/node/pool/busy/jobs?namespace=*", "[]JobListStub"), "ID"),
              (Names{"in-default", "in-team"}));
    EXPECT_EQ(names(get("/v1/jobs?namespace=*", "[]JobListStub"), "Namespace"),
              (Names{"default", "team"}));
    refused("GET", "/v1/node/pool/busy/jobs?prefix=i", 400, "prefix argument not allowed");
    refused("GET", "/v1/node/pool/none/nodes", 404, "node pool not found");
    refused("DELETE", "/v1/node/pool/busy", 500, "cannot be deleted while job");
    refused("DELETE", "/v1/namespace/team", 500, "cannot be deleted while job");
    agent_->send("DELETE", "/v1/job/in-default?purge=true");
    agent_->send("DELETE", "/v1/job/in-team?purge=true&namespace=team");
    written("DELETE", "/v1/node/pool/busy");
    written("DELETE", "/v1/namespace/team");
}

TEST_F(NamesApi, a_namespace_is_made_read_changed_and_deleted) {
    EXPECT_EQ(names(get("/v1/namespaces", "[]Namespace")), (Names{"default"}));
    written("PUT", "/v1/namespace",
            R"({"Name":"dev","Description":"for trying","Quota":"",
"Capabilities":{"EnabledTaskDrivers":["exec"],"DisabledTaskDrivers":null}})");
    const auto made = get("/v1/namespace/dev", "Namespace");
    EXPECT_EQ(text_at(made, "Description"), "for trying");
    EXPECT_EQ(
        made.find("Capabilities")->find("EnabledTaskDrivers")->array()->front().text()->c_str(),
        std::string{"exec"});
    refused("PUT", "/v1/jobs?namespace=dev", 400, "uses driver \"mock_driver\"", job_in("x", ""));
    refused("PUT", "/v1/jobs?namespace=none", 500, "which does not exist", job_in("x", ""));
    refused("PUT", "/v1/namespace/dev", 400, "Namespace name does not match request path",
            R"({"Name":"prod"})");
    written("POST", "/v1/namespace/dev", R"({"Name":"dev"})");
    EXPECT_TRUE(get("/v1/namespace/dev", "Namespace").find("Capabilities")->is_null());
    written("DELETE", "/v1/namespace/dev");
    refused("GET", "/v1/namespace/dev", 404, "Namespace not found");
    refused("DELETE", "/v1/namespace/default", 400, "built in");
    refused("GET", "/v1/namespace", 400, "Missing");
    refused("PUT", "/v1/namespaces", 405, "Invalid method", "{}");
}

TEST_F(NamesApi, search_finds_them) {
    const auto found = agent_->send("PUT", "/v1/search", R"({"Prefix":"def","Context":"all"})");
    const auto json = schema::parse_json(found.body);
    ASSERT_TRUE(json) << found.body;
    for (const char* kind : {"node_pools", "namespaces"}) {
        const auto* matches = json->find("Matches")->find(kind);
        ASSERT_NE(matches, nullptr) << kind;
        EXPECT_EQ(*matches->array()->front().text(), "default");
    }
}

}  // namespace
}  // namespace drover::agent
