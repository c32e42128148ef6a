// Runs system network tools, such as ip and nft, in the calling thread's network namespace.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "tests/e2e/harness/first_process.hpp"

namespace drover::agent::hosts {

// Runs a program to completion. Throws std::runtime_error with its output if it fails.
void run_tool(const std::vector<std::string>& command, const std::string& input);

// A background program that is killed when this object is destroyed or the test process exits. It
// runs in the host's mount namespace but in the caller's network namespace.
class Tool {
public:
    Tool(const std::vector<std::string>& command, const InitProcess& host);
    ~Tool();
    Tool(const Tool&) = delete;
    Tool& operator=(const Tool&) = delete;

    // Returns the program's output so far.
    [[nodiscard]] std::string output() const;

private:
    UniqueFd input_, output_;
    pid_t pid_{-1};
};

// While this object exists, the calling thread is in the host's network namespace.
class NetworkNamespaceScope {
public:
    explicit NetworkNamespaceScope(const InitProcess& host);
    ~NetworkNamespaceScope();
    NetworkNamespaceScope(const NetworkNamespaceScope&) = delete;
    NetworkNamespaceScope& operator=(const NetworkNamespaceScope&) = delete;

private:
    UniqueFd own_;
};

}  // namespace drover::agent::hosts
