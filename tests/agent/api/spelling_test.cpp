// Tests the variant spellings of requests that real clients send, and the responses for missing
// objects.
#include <gtest/gtest.h>

#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

class Spelling : public testing::Test {
protected:
    static std::string header(const io::HttpResponse& response, const std::string& name) {
        const auto* const found = io::find_header(response.headers, name);
        return found == nullptr ? "none" : *found;
    }
    DevAgent agent_;
};

TEST_F(Spelling, accepts_all_boolean_forms_and_redirects_unclean_paths) {
    for (const char* value : {"", "=", "=1", "=t", "=T", "=True", "=TRUE", "=0", "=F", "=False"})
        EXPECT_EQ(agent_.send("GET", std::string{"/v1/jobs?stale"} + value).status, 200U) << value;
    EXPECT_EQ(agent_.send("GET", "/v1/jobs?stale=perhaps").status, 400U);
    const std::pair<const char*, const char*> paths[] = {
        {"//v1/jobs", "/v1/jobs"},
        {"/v1//jobs?prefix=a//b", "/v1/jobs?prefix=a//b"},
        {"/v1/./nodes/../jobs", "/v1/jobs"},
        {"//", "/"},
    };
    for (const auto& [told, meant] : paths) {
        const auto response = agent_.send("GET", told);
        EXPECT_EQ(response.status, 307U) << told;
        EXPECT_EQ(header(response, "Location"), meant) << told;
    }
    EXPECT_EQ(agent_.send("GET", "/v1/jobs/").status, 200U);
}

TEST_F(Spelling, warns_about_unused_parameters) {
    const auto response = agent_.send("GET", "/v1/jobs?prefx=web%0d%0a&prefix=web&pretty");
    EXPECT_EQ(response.status, 200U);
    EXPECT_EQ(header(response, "Warning"), "299 - \"the parameter prefx has no effect here\"");
    EXPECT_EQ(header(agent_.send("GET", "/v1/jobs?a%0d%0ab"), "Warning"),
              "299 - \"the parameter a%0D%0Ab has no effect here\"");
    EXPECT_EQ(header(agent_.send("GET", "/v1/nodes?os=true&index=1&wait=1s&stale"), "Warning"),
              "none");
}

TEST_F(Spelling, returns_an_index_for_empty_lists_and_missing_objects) {
    const auto none = agent_.send("GET", "/v1/deployments");
    EXPECT_EQ(none.body, "[]");
    EXPECT_EQ(header(none, "X-Nomad-Index"), "0");
    const auto missing = agent_.send("GET", "/v1/job/nope");
    EXPECT_EQ(missing.status, 404U);
    EXPECT_NE(header(missing, "X-Nomad-Index"), "none");
    for (const char* node : {"nope", "11111111-2222-3333-4444-555555555555"}) {
        const auto allocations =
            agent_.send("GET", std::string{"/v1/node/"} + node + "/allocations");
        EXPECT_EQ(allocations.status, 200U) << node;
        EXPECT_EQ(allocations.body, "[]") << node;
    }
    EXPECT_EQ(agent_.send("PUT", "/v1/job/nope/scale", R"({"Count":1,"Target":{}})").status, 400U);
}

}  // namespace
}  // namespace drover::agent
