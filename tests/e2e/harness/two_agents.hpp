// One server and one node as real processes on loopback. The node's queries cross a connection, and
// either agent can be stopped alone.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

class TwoAgents {
public:
    // `client_settings` go into the node's client block. Throws where they do not get ready.
    explicit TwoAgents(bool has_acl, const std::string& client_settings = "");
    ~TwoAgents();
    TwoAgents(const TwoAgents&) = delete;
    TwoAgents& operator=(const TwoAgents&) = delete;

    [[nodiscard]] Machine& server() { return server_; }
    [[nodiscard]] Machine& node() { return node_; }
    [[nodiscard]] std::uint16_t dns_port() const;

    // With the management token. Status 0 where the server does not answer.
    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}) const;
    // These throw where the server refuses.
    Json put(const std::string& target, const Json& body) const;
    void set_variable(const std::string& path, const std::string& key,
                      const std::string& value) const;
    void run(const std::string& job_file) const;
    void scale(const std::string& job, int count) const;

    // Null where there is no answer.
    [[nodiscard]] Json get(const std::string& target) const;
    [[nodiscard]] Json::Array allocations(const std::string& job) const;
    [[nodiscard]] std::size_t running(const std::string& job) const;
    // Of the task "t": a file in its folder, and its events with one on each line.
    [[nodiscard]] std::string file(const Json& allocation, const std::string& path) const;
    [[nodiscard]] static std::string events(const Json& allocation);

private:
    std::filesystem::path root_;
    Ports ports_{7};
    Machine server_, node_;
    std::string token_;
};

}  // namespace drover::agent::cluster
