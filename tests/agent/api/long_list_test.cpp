// Tests lists over HTTP: long lists are streamed in chunks, and unchanged lists come from the
// cache.
#include <gtest/gtest.h>

#include <set>

#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

class LongList : public testing::Test {
protected:
    // Registers a periodic job, so that nothing is scheduled during the test.
    void register_job(const std::string& id) {
        const std::string body =
            R"({"Job":{"ID":")" + id + R"(","Name":")" + id +
            R"(","Type":"batch","Datacenters":["dc1"],"Periodic":{"Spec":"0 0 1 1 *"},)"
            R"("TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
        ASSERT_EQ(agent_.send("PUT", "/v1/jobs", body).status, 200U);
    }
    std::set<std::string> ids(const std::string& target) {
        std::set<std::string> found;
        const auto json = agent_.get(target);
        if (json.array() == nullptr) return found;
        for (const auto& job : *json.array()) EXPECT_TRUE(found.insert(text_at(job, "ID")).second);
        return found;
    }
    DevAgent agent_;
};

TEST_F(LongList, is_complete_at_any_length) {
    std::set<std::string> registered;
    for (int i = 0; i < 1100; ++i) {
        const std::string id = "job-" + std::to_string(i);
        register_job(id);
        registered.insert(id);
        if (i == 3) {
            EXPECT_EQ(ids("/v1/jobs"), registered);
        }
    }
    EXPECT_EQ(ids("/v1/jobs"), registered);
    EXPECT_EQ(ids("/v1/jobs?pretty"), registered);
    EXPECT_EQ(ids("/v1/jobs?reverse=true"), registered);
    EXPECT_EQ(ids("/v1/jobs?filter=ID%20%3D%3D%20%22job-1099%22").size(), 1U);
    EXPECT_EQ(ids("/v1/jobs?filter=ID%20%3D%3D%20%22nobody%22").size(), 0U);
    EXPECT_EQ(ids("/v1/jobs?per_page=1000").size(), 1000U);
    // The chunked output is formatted exactly like a list that is serialized in one step.
    const std::string pretty = agent_.send("GET", "/v1/jobs?pretty").body;
    EXPECT_EQ(schema::print_json(*schema::parse_json(pretty), true), pretty);
}

TEST_F(LongList, is_cached_until_it_changes) {
    register_job("a");
    const auto first = agent_.send("GET", "/v1/jobs");
    const auto again = agent_.send("GET", "/v1/jobs");
    EXPECT_EQ(again.body, first.body);
    EXPECT_EQ(*io::find_header(again.headers, "X-Nomad-Index"),
              *io::find_header(first.headers, "X-Nomad-Index"));
    EXPECT_NE(agent_.send("GET", "/v1/jobs?meta=true").body, first.body);
    register_job("b");
    EXPECT_EQ(ids("/v1/jobs"), (std::set<std::string>{"a", "b"}));
    EXPECT_EQ(agent_.send("DELETE", "/v1/job/a?purge=true").status, 200U);
    EXPECT_EQ(ids("/v1/jobs"), (std::set<std::string>{"b"}));
}

TEST_F(LongList, that_is_put_together_from_kept_rows_equals_a_new_one) {
    for (int i = 0; i < 450; ++i) register_job("job-" + std::to_string(i));
    for (int round = 0; round < 12; ++round) {
        // The last round removes more rows in a row than the servers search.
        for (int i = 0; i < (round < 11 ? 1 : 80); ++i)
            (void)agent_.send("DELETE",
                              "/v1/job/job-" + std::to_string(round * 19 + i) + "?purge=true");
        register_job("job-" + std::to_string(round * 37) + "-new");
        (void)agent_.send("DELETE", "/v1/job/job-" + std::to_string(449 - round));
        for (const std::string path : {"/v1/jobs?meta=true", "/v1/jobs?pretty&prefix=job-4",
                                       "/v1/jobs?reverse=true&per_page=300"}) {
            EXPECT_EQ(agent_.send("GET", path).body,
                      agent_.send("GET", path + "&unseen=" + std::to_string(round)).body)
                << path;
        }
    }
}

TEST_F(LongList, a_cached_job_follows_every_change) {
    register_job("a");
    const auto text = [&] { return agent_.send("GET", "/v1/job/a?pretty").body; };
    const std::string first = text();
    EXPECT_EQ(text(), first);
    EXPECT_EQ(io::find_header(agent_.send("GET", "/v1/job/a?pretty").headers, "Warning"), nullptr);
    ASSERT_EQ(
        agent_.send("PUT", "/v1/job/a/stable", R"({"JobID":"a","JobVersion":0,"Stable":true})")
            .status,
        200U);
    EXPECT_TRUE(text().contains(R"("Stable": true)"));
    ASSERT_EQ(agent_.send("DELETE", "/v1/job/a?purge=true").status, 200U);
    EXPECT_EQ(text(), "job not found");
}

}  // namespace
}  // namespace drover::agent
