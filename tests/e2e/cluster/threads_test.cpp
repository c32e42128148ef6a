// Tests that a dev agent has few threads, also while many tasks wait.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "io/http/http_server.hpp"
#include "tests/e2e/harness/dev_machine.hpp"

namespace drover::agent::cluster {
namespace {

std::ptrdiff_t thread_count_of(DevMachine& agent) {
    const auto folder = "/proc/" + std::to_string(agent.machine().pid()) + "/task";
    return std::distance(std::filesystem::directory_iterator{folder}, {});
}

Json job_with_download(int count, const std::string& url) {
    const Json task =
        Json::Object{{"Name", "t"},
                     {"Driver", "mock_driver"},
                     {"Resources", Json::Object{{"CPU", 1}, {"MemoryMB", 10}}},
                     {"LogConfig", Json::Object{{"MaxFiles", 1}, {"MaxFileSizeMB", 1}}},
                     {"Artifacts", Json::Array{Json{Json::Object{{"GetterSource", url}}}}}};
    const Json group = Json::Object{{"Name", "g"},
                                    {"Count", count},
                                    {"EphemeralDisk", Json::Object{{"SizeMB", 10}}},
                                    {"Tasks", Json::Array{task}}};
    return Json::Object{{"Job", Json::Object{{"ID", "slow"}, {"TaskGroups", Json::Array{group}}}}};
}

std::ptrdiff_t downloading_tasks(const DevMachine& agent) {
    const Json all = agent.api().get("/v1/job/slow/allocations").value_or(Json{});
    return std::ranges::count_if(items(all), [](const Json& one) {
        return schema::print_json(one).find("downloading artifacts") != std::string::npos;
    });
}

TEST(DevAgent, has_16_threads_when_idle_and_32_while_500_tasks_wait_for_a_download) {
    if (std::getenv("DROVER_PROGRAM_IS_SANITIZED") != nullptr)
        GTEST_SKIP() << "sanitizers have threads of their own";
    std::vector<io::HttpResponder> unanswered;
    io::HttpServerOptions options;
    options.threads = 1;
    const auto silent = io::HttpServer::start(options, [&](const auto&, const auto& to) {
                            unanswered.push_back(to);
                        }).value();
    DevMachine agent{"client {\n memory_total_mb = 10000\n gc_max_allocs = 1000\n}\n"};
    ASSERT_TRUE(agent.wait_until_ready());
    EXPECT_TRUE(eventually([&] { return thread_count_of(agent) <= 16; })) << thread_count_of(agent);

    const std::string url = "http://" + silent->address() + "/file";
    ASSERT_EQ(agent.api().register_job(job_with_download(500, url)).fate, Written::Fate::done);
    ASSERT_TRUE(eventually([&] {
        pause_for(std::chrono::milliseconds{200});
        return downloading_tasks(agent) == 500;
    })) << downloading_tasks(agent);
    EXPECT_TRUE(eventually([&] { return thread_count_of(agent) <= 32; })) << thread_count_of(agent);
}

}  // namespace
}  // namespace drover::agent::cluster
