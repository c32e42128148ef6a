// A test fixture with a real agent and an HTTP file server, for tests of the files that tasks
// receive.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent {

namespace fs = std::filesystem;
using cluster::eventually;
using cluster::items;
using cluster::Json;

class TaskFiles : public testing::Test {
protected:
    static void SetUpTestSuite() {
        if (::geteuid() != 0) return;
        agent_ = new cluster::DevMachine{
            "client {\n  host_volume \"data\" {\n    path = \"/srv\"\n  }\n}\n"};
        served_ = agent_->directory() / "served";
        fs::create_directory(served_);
        ports_ = new cluster::Ports{1};
        server_ = new cluster::Process{
            {"/usr/bin/python3", "-u", "-m", "http.server", std::to_string(ports_->first()),
             "--bind", "127.0.0.1", "--directory", served_.string()},
            served_ / "requests"};
        ASSERT_TRUE(agent_->wait_until_ready());
    }
    static void TearDownTestSuite() {
        delete server_;
        delete ports_;
        delete agent_;
    }
    void SetUp() override {
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
    }

    // Runs a job with one task `t` that contains `blocks` and runs `script`. `more` is extra HCL
    // for the group.
    static void run(const std::string& id, const std::string& blocks, const std::string& script,
                    const std::string& type = "batch", const std::string& more = "",
                    const std::string& driver = "raw_exec") {
        const fs::path file = agent_->directory() / (id + ".nomad.hcl");
        std::ofstream{file}
            << "job \"" << id << "\" {\n type = \"" << type
            << "\"\n group \"g\" {\n restart {\n attempts = 0\n mode = \"fail\"\n }\n"
            << " reschedule {\n attempts = 0\n unlimited = false\n }\n"
            << " volume \"data\" {\n source = \"data\"\n }\n"
            << " task \"t\" {\n driver = \"" << driver << "\"\n"
            << blocks << "\n config {\n command = \"/bin/sh\"\n args = [\"-c\", <<EOS\n"
            << script << "\nEOS\n ]\n }\n }\n"
            << more << " }\n}\n";
        std::string output;
        EXPECT_EQ(agent_->command({"job", "run", "-detach", file.string()}, output), 0) << output;
    }
    static Json allocation(const std::string& id) {
        auto list = agent_->api().get("/v1/job/" + id + "/allocations");
        return list && !items(*list).empty() ? items(*list).front() : Json{};
    }
    // Searches for the allocation directory, because a dev agent keeps its data in a temporary
    // subdirectory of data_dir.
    static fs::path directory_of(const std::string& allocation) {
        std::error_code error;
        for (const auto& one : fs::directory_iterator{agent_->directory() / "data", error}) {
            const fs::path found = one.path() / "alloc" / allocation;
            if (fs::exists(found, error)) return found;
        }
        return {};
    }
    static std::string output_of(const std::string& id) {
        return cluster::content_of(directory_of(cluster::text(allocation(id), {"ID"})) /
                                   "alloc/logs/t.stdout.0");
    }
    static void expect_output(const std::string& id, const std::string& expected) {
        EXPECT_TRUE(eventually([&] { return output_of(id) == expected; }))
            << output_of(id) << events_of(id);
    }
    static std::string events_of(const std::string& id) {
        std::string text;
        const Json one = allocation(id);
        for (const Json& event : items(cluster::at(one, {"TaskStates", "t", "Events"})))
            text += cluster::text(event, {"Type"}) + ": " +
                    cluster::text(event, {"DisplayMessage"}) + "\n";
        return text;
    }
    static void expect_event(const std::string& id, const std::string& part) {
        EXPECT_TRUE(eventually([&] { return events_of(id).find(part) != std::string::npos; }))
            << events_of(id);
    }
    static std::string url(const std::string& name) {
        return "http://127.0.0.1:" + std::to_string(ports_->first()) + "/" + name;
    }
    static std::size_t requests_for(const std::string& name) {
        const std::string log = cluster::content_of(served_ / "requests");
        std::size_t count = 0;
        for (std::size_t at = log.find("/" + name); at != std::string::npos;
             at = log.find("/" + name, at + 1))
            ++count;
        return count;
    }

    static inline cluster::DevMachine* agent_ = nullptr;
    static inline cluster::Ports* ports_ = nullptr;
    static inline cluster::Process* server_ = nullptr;
    static inline fs::path served_;
};

}  // namespace drover::agent
