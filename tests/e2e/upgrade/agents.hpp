// Runs servers and a node as real processes. A test can restart each agent with the binary of
// another release, keeping its data directory, ports and configuration.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::releases {

using cluster::Json;

struct Program {
    std::string release;
    std::filesystem::path path;
};

[[nodiscard]] const Program& current();
// Returns the previous release. Tests that need its binary are skipped if it has not been built.
[[nodiscard]] const Program& previous();
// Returns the reason why the previous release cannot run, or an empty string if it can.
[[nodiscard]] std::string previous_skip_reason();

class Agent {
public:
    Agent(const std::string& name, const std::filesystem::path& root, std::uint16_t first_port,
          const std::string& settings)
        : machine_{name, root, first_port, settings} {}

    // Starts the agent with this binary. A running agent is first stopped gracefully.
    void run(const Program& program);
    void stop();
    void kill() { process_.reset(); }
    [[nodiscard]] bool runs() { return process_ && process_->runs(); }

    [[nodiscard]] const std::string& name() const { return machine_.name(); }
    [[nodiscard]] std::filesystem::path data() const { return machine_.directory() / "data"; }
    [[nodiscard]] std::string logged() const { return cluster::content_of(machine_.log()); }
    [[nodiscard]] cluster::Api api() const { return machine_.api(); }
    // Runs a release's CLI against this agent, and returns the exit code.
    [[nodiscard]] int command(const Program& program, std::vector<std::string> words,
                              std::string& output) const;

private:
    cluster::Machine machine_;
    std::unique_ptr<cluster::Process> process_;
};

class Agents {
public:
    // Configures `servers` servers and one node with raw_exec enabled and these further settings.
    explicit Agents(std::size_t servers, const std::string& node_settings = "");
    // Prints the agents' logs if the test has failed.
    ~Agents();
    Agents(const Agents&) = delete;
    Agents& operator=(const Agents&) = delete;

    void run(const Program& program);
    void stop();
    [[nodiscard]] std::deque<Agent>& servers() { return servers_; }
    [[nodiscard]] Agent& client() { return client_; }

    // Returns true if every running server knows a leader and the node is registered and ready.
    [[nodiscard]] bool is_ready();
    // Returns the response of the first running server that answers.
    [[nodiscard]] std::optional<Json> get(const std::string& path);
    // Registers the job, trying the servers in turn until one accepts it.
    void write(const Json& job);
    [[nodiscard]] bool job_runs(const std::string& job, std::size_t count);
    // Returns true if all servers have the same state digest at the same applied index.
    [[nodiscard]] bool agree();

private:
    std::filesystem::path root_;
    cluster::Ports ports_;
    std::deque<Agent> servers_;
    Agent client_;
};

// Returns the allocation ID, start time and PID of each task of the job. Fails the test if a task
// has restarted or was started twice.
[[nodiscard]] std::vector<std::string> tasks_of(Agents& agents, const std::string& job);

}  // namespace drover::agent::releases
