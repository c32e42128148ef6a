// Tests the HTTP routes for an allocation's data archive and its check results.
#include <filesystem>
#include <fstream>

#include "agent/streams/archive_unpack.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

const char* const job = R"({"Job":{"ID":"store","Type":"batch","TaskGroups":[{"Name":"g",
"Tasks":[{"Name":"db","Driver":"mock_driver","Config":{"run_for":"1h"}}]}]}})";

class AllocationData : public testing::Test {
protected:
    DevAgent agent_;
    const std::string id_ = agent_.run_job(job);
};

TEST_F(AllocationData, is_served_as_a_tar_archive) {
    const auto self = agent_.get("/v1/agent/self");
    const std::filesystem::path directory =
        text_at(*self.find("config"), "DataDir") + "/alloc/" + id_;
    std::ofstream{directory / "alloc/data/rows"} << "one";
    std::ofstream{directory / "db/local/index"} << "two";
    std::ofstream{directory / "db/secrets/key"} << "secret";
    auto response = agent_.send("GET", "/v1/client/allocation/" + id_ + "/snapshot");
    ASSERT_EQ(response.status, 200U) << response.body;
    const auto folder = directory / "unpacked";
    std::filesystem::create_directory(folder);
    const auto left_out = moving::unpack(
        folder, [&]() -> Result<std::string> { return std::exchange(response.body, {}); });
    ASSERT_TRUE(left_out) << left_out.error().message;
    EXPECT_EQ(std::filesystem::file_size(folder / "alloc/data/rows"), 3U);
    EXPECT_EQ(std::filesystem::file_size(folder / "db/local/index"), 3U);
    EXPECT_FALSE(std::filesystem::exists(folder / "db/secrets"));
}

TEST_F(AllocationData, check_results_are_empty_without_checks) {
    for (const char* before : {"/v1/client/allocation/", "/v1/allocation/"}) {
        EXPECT_EQ(agent_.send("GET", before + id_ + "/checks").body, "{}");
        EXPECT_EQ(agent_.send("PUT", before + id_ + "/checks").status, 405U);
        const std::string unknown = before + std::string{"0191e9b4-3df9-7000-8000-000000000000"};
        EXPECT_EQ(agent_.send("GET", unknown + "/checks").status, 404U);
    }
    EXPECT_EQ(agent_.send("GET", "/v1/client/allocation/none/snapshot").status, 404U);
}

}  // namespace
}  // namespace drover::agent
