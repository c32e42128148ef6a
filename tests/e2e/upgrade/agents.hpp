// Servers and a node agent as real processes, each run by the program of whichever release a test
// names, on the same directory, ports and configuration.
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

[[nodiscard]] const Program& todays();
// The last release before today's. Its tests skip themselves where it was not made.
[[nodiscard]] const Program& previous();
// Why it cannot be run here; empty where it can.
[[nodiscard]] std::string why_not_previous();

class Agent {
public:
    Agent(const std::string& name, const std::filesystem::path& root, std::uint16_t first_port,
          const std::string& settings)
        : machine_{name, root, first_port, settings} {}

    // Whatever runs is stopped in order first.
    void run(const Program& program);
    void stop();
    void kill() { process_.reset(); }
    [[nodiscard]] bool runs() { return process_ && process_->runs(); }

    [[nodiscard]] const std::string& name() const { return machine_.name(); }
    [[nodiscard]] std::filesystem::path data() const { return machine_.directory() / "data"; }
    [[nodiscard]] std::string logged() const { return cluster::content_of(machine_.log()); }
    [[nodiscard]] cluster::Api api() const { return machine_.api(); }
    // A release's command line, pointed at this agent; its exit code.
    [[nodiscard]] int command(const Program& program, std::vector<std::string> words,
                              std::string& output) const;

private:
    cluster::Machine machine_;
    std::unique_ptr<cluster::Process> process_;
};

class Agents {
public:
    // So many servers, and one node agent that may run raw_exec.
    explicit Agents(std::size_t servers);
    // Shows what the agents logged if the test has failed.
    ~Agents();
    Agents(const Agents&) = delete;
    Agents& operator=(const Agents&) = delete;

    void run(const Program& program);
    void stop();
    [[nodiscard]] std::deque<Agent>& servers() { return servers_; }
    [[nodiscard]] Agent& client() { return client_; }

    // A leader is known to every server that runs, and the node is ready and in touch.
    [[nodiscard]] bool is_ready();
    // The answer of the first server that runs and gives one.
    [[nodiscard]] std::optional<Json> get(const std::string& path);
    // Registers through one server after the other until it is taken.
    void write(const Json& job);
    [[nodiscard]] bool job_runs(const std::string& job, std::size_t count);
    // All servers have the same digest at the same index.
    [[nodiscard]] bool agree();

private:
    std::filesystem::path root_;
    cluster::Ports ports_;
    std::deque<Agent> servers_;
    Agent client_;
};

// What runs for a job: the allocation, when its task started, and as which process. Restarts and
// repeated starts fail the test.
[[nodiscard]] std::vector<std::string> tasks_of(Agents& agents, const std::string& job);

}  // namespace drover::agent::releases
