// Tests that a dev agent has few threads, also while many tasks wait.
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <vector>

#include "io/http/http_server.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/io/waiting.hpp"

namespace drover::agent::cluster {
namespace {

std::string job_with_download(int count, const io::HttpServer& server) {
    const std::string artifact = "artifact { source = \"http://" + server.address() + "/file\" }";
    return JobFile{.id = "slow",
                   .in_group = small_disk + "count = " + std::to_string(count),
                   .in_task = resources_block(1, 10) + small_logs + artifact,
                   .driver = "mock_driver"}
        .hcl();
}

bool is_getter(pid_t process) {
    std::string command;
    std::getline(std::ifstream{"/proc/" + std::to_string(process) + "/cmdline"}, command);
    return command.contains("fetch-artifact");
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
    EXPECT_TRUE(eventually([&] { return agent.thread_count() <= 16; })) << agent.thread_count();

    agent.run_job(job_with_download(500, *silent));
    ASSERT_TRUE(agent.await_allocations("slow", 500, "downloading artifacts"));
    EXPECT_TRUE(eventually([&] { return agent.thread_count() <= 32; })) << agent.thread_count();
}

// The thread that starts the download's process exits a second later.
TEST(DevAgent, keeps_a_download_for_as_long_as_it_lives_and_no_longer) {
    io::Collected<io::HttpResponder> requests;
    const auto silent =
        io::HttpServer::start({}, [&](const auto&, const auto& to) { requests.add(to); }).value();
    DevMachine agent{""};
    ASSERT_TRUE(agent.wait_until_ready());
    agent.run_job(job_with_download(1, *silent));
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
