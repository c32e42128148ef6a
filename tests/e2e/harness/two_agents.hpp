// Runs one server and one node as separate processes on loopback, so that the node's queries cross
// a real connection and either agent can be stopped alone.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

class TwoAgents {
public:
    // `client_settings` is added to the node's client block. Throws if the agents do not become
    // ready.
    explicit TwoAgents(bool has_acl, const std::string& client_settings = "");
    ~TwoAgents();
    TwoAgents(const TwoAgents&) = delete;
    TwoAgents& operator=(const TwoAgents&) = delete;

    [[nodiscard]] Machine& server() { return server_; }
    [[nodiscard]] Machine& node() { return node_; }
    [[nodiscard]] std::uint16_t dns_port() const;

    // Sends the request with the management token. Returns status 0 if the server does not respond.
    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}) const;
    // The next four methods throw if the server rejects the request.
    Json put(const std::string& target, const Json& body) const;
    void set_variable(const std::string& path, const std::string& key,
                      const std::string& value) const;
    void run(const std::string& job_file) const;
    void scale(const std::string& job, int count) const;

    // Returns null if the response is missing or is not JSON.
    [[nodiscard]] Json get(const std::string& target) const;
    [[nodiscard]] Json::Array allocations(const std::string& job) const;
    [[nodiscard]] std::size_t running(const std::string& job) const;
    // file() reads a file in the directory of task "t". events() returns that task's events, one
    // per line.
    [[nodiscard]] std::string file(const Json& allocation, const std::string& path) const;
    [[nodiscard]] static std::string events(const Json& allocation);

private:
    std::filesystem::path root_;
    Ports ports_{7};
    Machine server_, node_;
    std::string token_;
};

}  // namespace drover::agent::cluster
