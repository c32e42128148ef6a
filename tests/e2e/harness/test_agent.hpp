// Single agents for tests. Each runs from its construction on, in a folder that ends with it.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

// As the first base class, it makes the folder before the agent and removes it afterwards.
struct HasFolder {
    ScratchFolder folder;
};

class TestAgent : public HasFolder, public Machine {
public:
    using Prepare = std::function<void(const Machine&)>;

    // `prepare` can fill the agent's directory before the first start.
    explicit TestAgent(const std::string& settings, const std::string& name = "one",
                       std::vector<std::string> flags = {}, const Prepare& prepare = {})
        : Machine{name, folder.path(), settings, std::move(flags)} {
        if (prepare) prepare(*this);
        start();
    }

    // Registers jobs that run nothing: "job-1" and so on.
    void register_jobs(int count) const {
        Api client = api();
        for (int i = 1; i <= count; ++i) {
            const Json body = register_job("job-" + std::to_string(i), 1, 0);
            ASSERT_TRUE(eventually([&] {
                return client.register_job(body).fate == Written::Fate::done;
            })) << i;
        }
    }
};

// A cluster of one server. `settings` go into its server block.
struct LoneServer : TestAgent {
    explicit LoneServer(const std::string& settings, const Prepare& prepare = {})
        : TestAgent{server_block(settings), "lone", {}, prepare} {}
};

// An agent in dev mode. It gets a graceful stop, in which it ends its tasks and removes their
// cgroups.
struct DevMachine : TestAgent {
    explicit DevMachine(const std::string& settings = "") : TestAgent{settings, "dev", {"-dev"}} {}
    ~DevMachine() { (void)stop(); }
};

}  // namespace drover::agent::cluster
