// Runs servers and a node as real processes. A test can restart each agent with the binary of
// another release, keeping its data directory, ports and configuration.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <string>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::releases {

using cluster::Json;
using cluster::Machine;

struct Program {
    std::string release;
    std::filesystem::path path;
};

[[nodiscard]] const Program& current();
// Returns the previous release. Tests that need its binary are skipped if it has not been built.
[[nodiscard]] const Program& previous();
// Returns the reason why the previous release cannot run, or an empty string if it can.
[[nodiscard]] std::string previous_skip_reason();

class WithPreviousRelease : public testing::Test {
protected:
    void SetUp() override {
        if (const auto why = previous_skip_reason(); !why.empty()) GTEST_SKIP() << why;
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
    }
};

// Servers and one node, which tests/golden knows as "server-1" and "client".
class Agents : public cluster::Cluster {
public:
    explicit Agents(std::size_t servers)
        : Cluster{cluster::OnLoopback{
              .servers = servers, .clients = 1, .in_client = cluster::fixed_resources}} {}

    void run(const Program& program);
    // Returns the response of the first running server that answers.
    [[nodiscard]] std::optional<Json> get(const std::string& path);
    // Registers the job, trying the servers in turn until one accepts it.
    void write(const Json& job);
};

}  // namespace drover::agent::releases
