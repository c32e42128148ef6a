// The system's own programs for networks, run in the network that the calling thread is in.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "tests/e2e/harness/first_process.hpp"

namespace drover::agent::hosts {

// Runs a program to its end. Throws std::runtime_error with what it said where it fails.
void run_tool(const std::vector<std::string>& command, const std::string& input);

// A program that runs until its input ends: with its owner, and with the test program. Of the host
// it uses the files, not the network.
class Tool {
public:
    Tool(const std::vector<std::string>& command, const FirstProcess& host);
    ~Tool();
    Tool(const Tool&) = delete;
    Tool& operator=(const Tool&) = delete;

    // What it has said so far.
    [[nodiscard]] std::string output() const;

private:
    Descriptor input_, output_;
    pid_t pid_{-1};
};

// While it lives, this thread is in the network of a host.
class Visit {
public:
    explicit Visit(const FirstProcess& host);
    ~Visit();
    Visit(const Visit&) = delete;
    Visit& operator=(const Visit&) = delete;

private:
    Descriptor own_;
};

}  // namespace drover::agent::hosts
