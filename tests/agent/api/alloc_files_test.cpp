// Tests the HTTP routes for an allocation's files, on the agent that runs the allocation.
#include <filesystem>
#include <fstream>

#include "tests/agent/api/client_types.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

const char* const job = R"({"Job":{"ID":"files","Type":"batch","TaskGroups":[{"Name":"g",
"Tasks":[{"Name":"web","Driver":"mock_driver","Config":{"run_for":"1h"}}]}]}})";

class AllocFilesOverHttp : public testing::Test {
protected:
    static void SetUpTestSuite() {
        agent_ = new DevAgent;
        id_ = agent_->run_allocation(job);
        ASSERT_FALSE(id_.empty());
        const auto self = agent_->get("/v1/agent/self");
        directory_ = text_at(*self.find("config"), "DataDir") + "/alloc/" + id_;
        std::ofstream{directory_ / "alloc/data/page.html"} << "<script>alert(1)</script>";
        std::ofstream{directory_ / "alloc/data/numbers"} << "0123456789";
        std::ofstream{directory_ / "web/secrets/token"} << "secret";
        std::filesystem::create_symlink("/etc/passwd", directory_ / "alloc/data/passwd");
    }
    static void TearDownTestSuite() { delete agent_; }

    static io::HttpResponse ask(const std::string& action, const std::string& parameters) {
        return agent_->send("GET", "/v1/client/fs/" + action + "/" + id_ + parameters);
    }

    static inline DevAgent* agent_ = nullptr;
    static inline std::string id_;
    static inline std::filesystem::path directory_;
};

TEST_F(AllocFilesOverHttp, listings_and_stat_match_the_go_client_types) {
    const auto all = decoded(ask("ls", ""), "[]AllocFileInfo");
    ASSERT_NE(all.array(), nullptr);
    ASSERT_EQ(all.array()->size(), 2U);
    EXPECT_EQ(text_at(all.array()->front(), "Name"), "alloc");
    EXPECT_EQ(text_at(all.array()->back(), "Name"), "web");
    const auto one = decoded(ask("stat", "?path=alloc%2Fdata%2Fnumbers"), "AllocFileInfo");
    ASSERT_NE(one.object(), nullptr);
    EXPECT_EQ(*one.find("Size")->integer(), 10);
    EXPECT_EQ(text_at(one, "ContentType"), "text/plain; charset=utf-8");
}

TEST_F(AllocFilesOverHttp, a_listing_longer_than_one_chunk_is_complete) {
    const auto many = directory_ / "alloc/data/many";
    std::filesystem::create_directory(many);
    for (int i = 1000; i < 1300; ++i) std::ofstream{many / std::to_string(i)};
    const auto list = schema::parse_json(ask("ls", "?path=/alloc/data/many").body);
    ASSERT_TRUE(list && list->array() != nullptr);
    ASSERT_EQ(list->array()->size(), 300U);
    EXPECT_EQ(text_at(list->array()->back(), "Name"), "1299");
    std::filesystem::remove_all(many);
    std::filesystem::create_directory(many);
    EXPECT_EQ(ask("ls", "?path=/alloc/data/many").body, "[]");
}

TEST_F(AllocFilesOverHttp, a_file_is_read_whole_by_range_or_in_frames) {
    const std::string file = "?path=alloc/data/numbers";
    EXPECT_EQ(ask("cat", file).body, "0123456789");
    EXPECT_EQ(ask("readat", file + "&offset=3&limit=4").body, "3456");
    EXPECT_EQ(ask("readat", file + "&offset=3").body, "3456789");
    EXPECT_EQ(ask("readat", file + "&offset=3&limit=-1").body, "3456789");
    EXPECT_EQ(ask("stream", file + "&follow=false&origin=end&offset=2&plain=true").body, "89");
    const auto frame = schema::parse_json(ask("stream", file + "&follow=false&offset=8").body);
    ASSERT_TRUE(frame);
    EXPECT_EQ(text_at(*frame, "Data"), "ODk=");
    EXPECT_EQ(*frame->find("Offset")->integer(), 10);
}

// A browser that opens the URL must not execute a file that a task has written.
TEST_F(AllocFilesOverHttp, a_file_is_never_served_as_html) {
    const auto response = ask("cat", "?path=alloc/data/page.html");
    EXPECT_EQ(response.body, "<script>alert(1)</script>");
    EXPECT_TRUE(io::find_header(response.headers, "Content-Type")->starts_with("text/plain"));
    EXPECT_EQ(*io::find_header(response.headers, "X-Content-Type-Options"), "nosniff");
}

TEST_F(AllocFilesOverHttp, errors_name_the_problem) {
    struct Row {
        const char* action;
        const char* parameters;
        unsigned status;
        const char* told;
    };
    const Row rows[]{
        {"cat", "?path=web/secrets/token", 403, "Reading secret file prohibited"},
        {"ls", "?path=web/secrets", 403, "Reading secret file prohibited"},
        {"stat", "?path=../..", 403, "Path escapes the alloc directory"},
        {"cat", "?path=alloc/data/passwd", 403, "Path escapes the alloc directory"},
        {"cat", "?path=alloc/data/none", 404, "alloc/data/none"},
        {"stream", "?path=alloc/data/none", 400, "alloc/data/none"},
        {"cat", "?path=alloc/data", 400, "is a directory"},
        {"cat", "?path=alloc/data/numbers%00", 400, "NUL"},
        {"ls", "?path=alloc/data/numbers", 400, "is not a directory"},
        {"readat", "?path=alloc/data/numbers&offset=-1", 400, "negative"},
        {"readat", "?path=alloc/data/numbers", 400, "must provide an offset"},
        {"stream", "?path=alloc/data/numbers&origin=middle", 400, "origin must be start or end"},
        {"stat", "", 400, "must provide a file name"},
        {"touch", "?path=x", 404, "Invalid method"},
    };
    for (const Row& row : rows) {
        const auto response = ask(row.action, row.parameters);
        EXPECT_EQ(response.status, row.status) << row.action << row.parameters << response.body;
        EXPECT_TRUE(response.body.contains(row.told)) << response.body;
    }
    EXPECT_EQ(agent_->send("GET", "/v1/client/fs/ls/0191e9b4-3df9-7000-8000-000000000000").status,
              404U);
}

}  // namespace
}  // namespace drover::agent
