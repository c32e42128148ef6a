// Runs one server and one node as separate processes on loopback, so that the node's queries cross
// a real connection and either agent can be stopped alone.
#pragma once

#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

class TwoAgents {
public:
    // `client_settings` is added to the node's client block. Throws if the agents do not become
    // ready.
    explicit TwoAgents(bool has_acl, const std::string& client_settings = "");

    [[nodiscard]] Machine& server() { return server_; }
    [[nodiscard]] const Machine& server() const { return server_; }
    [[nodiscard]] Machine& node() { return node_; }
    [[nodiscard]] std::uint16_t dns_port() const { return dns_.first(); }

    // The next four methods throw if the server rejects the request.
    Json put(const std::string& target, const Json& body) const;
    void set_variable(const std::string& path, const std::string& key,
                      const std::string& value) const;
    void run(const std::string& job_file) const;
    void scale(const std::string& job, int count) const;

    [[nodiscard]] Json get(const std::string& target) const { return server_.get(target); }
    [[nodiscard]] std::size_t running(const std::string& job) const;
    // file() reads a file in the directory of task "t". events() returns that task's events, one
    // per line.
    [[nodiscard]] std::string file(const Json& allocation, const std::string& path) const;
    [[nodiscard]] static std::string events(const Json& allocation);

private:
    ScratchFolder root_;
    Ports dns_{1};
    Machine server_{"server", root_.path()}, node_{"node", root_.path()};
};

}  // namespace drover::agent::cluster
