// Tests that a dev agent has few threads, also while many tasks wait.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <vector>

#include "io/http/http_server.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/io/waiting.hpp"

namespace drover::agent::cluster {
namespace {

std::ptrdiff_t thread_count_of(DevMachine& agent) {
    const auto folder = "/proc/" + std::to_string(agent.pid()) + "/task";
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

bool is_getter(pid_t process) {
    std::string command;
    std::getline(std::ifstream{"/proc/" + std::to_string(process) + "/cmdline"}, command);
    return command.find("fetch-artifact") != std::string::npos;
}

// Returns 0 if the agent downloads nothing.
pid_t getter_of(pid_t agent) {
    for (const auto& entry : std::filesystem::directory_iterator{"/proc"}) {
        pid_t process = 0;
        pid_t parent = 0;
        std::string skipped;
        std::ifstream{entry.path() / "stat"} >> process >> skipped >> skipped >> parent;
        if (parent == agent && is_getter(process)) return process;
    }
    return 0;
}

TEST(DevAgent, has_16_threads_when_idle_and_32_while_500_tasks_wait_for_a_download) {
    if (program_is_sanitized()) GTEST_SKIP() << "sanitizers have threads of their own";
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

// The thread that starts the download's process exits a second later.
TEST(DevAgent, keeps_a_download_for_as_long_as_it_lives_and_no_longer) {
    io::Collected<io::HttpResponder> requests;
    const auto silent =
        io::HttpServer::start({}, [&](const auto&, const auto& to) { requests.add(to); }).value();
    DevMachine agent{""};
    ASSERT_TRUE(agent.wait_until_ready());
    const std::string url = "http://" + silent->address() + "/file";
    ASSERT_EQ(agent.api().register_job(job_with_download(1, url)).fate, Written::Fate::done);
    ASSERT_TRUE(requests.wait_for_count(1));
    const pid_t getter = getter_of(agent.pid());
    ASSERT_NE(getter, 0);
    pause_for(std::chrono::seconds{2});
    EXPECT_TRUE(is_getter(getter));
    ::kill(agent.pid(), SIGKILL);
    EXPECT_TRUE(eventually([&] { return !is_getter(getter); }));
}

}  // namespace
}  // namespace drover::agent::cluster
