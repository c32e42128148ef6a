// A test fixture with a real agent and an HTTP file server, for tests of the files that tasks
// receive.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/e2e/harness/texts.hpp"
#include "tests/e2e/harness/two_agents.hpp"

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
        const cluster::JobFile file{.id = id,
                                    .script = script,
                                    .in_job = "type = \"" + type + "\"",
                                    .in_group = cluster::no_restarts + cluster::no_rescheduling +
                                                "volume \"data\" { source = \"data\" }\n" + more,
                                    .in_task = blocks,
                                    .driver = driver};
        agent_->run_job(file.hcl());
    }
    static std::string allocation_of(const std::string& id) {
        return cluster::text(agent_->first_allocation(id), {"ID"});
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
        return cluster::content_of(directory_of(allocation_of(id)) / "alloc/logs/t.stdout.0");
    }
    static void expect_output(const std::string& id, const std::string& expected) {
        EXPECT_TRUE(eventually([&] { return output_of(id) == expected; }))
            << output_of(id) << events_of(id);
    }
    static std::string events_of(const std::string& id) {
        return cluster::TwoAgents::events(agent_->first_allocation(id));
    }
    static void expect_event(const std::string& id, const std::string& part) {
        EXPECT_TRUE(eventually([&] { return events_of(id).contains(part); })) << events_of(id);
    }
    static Json node() {
        const std::string id = cluster::text(items(agent_->get("/v1/nodes")).at(0), {"ID"});
        return agent_->get("/v1/node/" + id);
    }

    // Runs shell commands in the file server's directory, and returns their output.
    static std::string serve(const std::string& commands) {
        std::string output;
        const std::string script = "cd " + served_.string() + " && " + commands;
        EXPECT_EQ(cluster::run({"/bin/sh", "-ec", script}, served_, output), 0) << output;
        return output;
    }

    static std::string artifact(const std::string& source, const std::string& more = "") {
        return "artifact {\n source = \"" + source + "\"\n" + more + "\n}\n";
    }

    static std::string url(const std::string& name) {
        return "http://127.0.0.1:" + std::to_string(ports_->first()) + "/" + name;
    }
    static std::size_t requests_for(const std::string& name) {
        return cluster::occurrences(cluster::content_of(served_ / "requests"), "/" + name);
    }

    static inline cluster::DevMachine* agent_ = nullptr;
    static inline cluster::Ports* ports_ = nullptr;
    static inline cluster::Process* server_ = nullptr;
    static inline fs::path served_;
};

}  // namespace drover::agent
