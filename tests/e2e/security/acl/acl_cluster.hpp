// Runs a server and nodes with ACLs enabled as processes on loopback, and creates tokens for tests.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "io/transport/transport.hpp"
#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

// Returns null if the body is not JSON.
[[nodiscard]] Json json_of(const io::HttpResponse& response);
[[nodiscard]] io::HttpResponse send(const Machine& to, const std::string& token,
                                    const std::string& method, const std::string& target,
                                    const std::string& body = {});

struct Token {
    std::string secret;
    Uuid accessor;
};

// Returns a JWT with the claims of this allocation's task, signed by a key that the cluster does
// not know.
[[nodiscard]] std::string foreign_identity(const std::string& allocation);

class AclCluster {
public:
    struct Options {
        std::size_t nodes{1};
        std::string for_all{};     // HCL added to every agent's configuration
        std::string for_client{};  // HCL added to each node's client block
        bool server_runs_tasks{};
        bool nodes_have_acl{true};
        std::vector<std::string> flags{};  // command-line flags for every agent
    };
    // Starts the cluster, bootstraps ACLs and waits for the nodes to become ready. Throws on
    // failure.
    explicit AclCluster(const Options& options);

    // Returns a cluster of one server and one node, shared by tests that do not stop agents. It
    // runs the job "web", whose raw_exec task "main" prints "hello" and has the action "greet".
    [[nodiscard]] static AclCluster& shared();

    [[nodiscard]] Machine& server() { return machines_.front(); }
    [[nodiscard]] Machine& node(std::size_t i = 0) { return machines_.at(i + 1); }
    // Returns an unauthenticated transport for connecting to the server's RPC port.
    [[nodiscard]] io::Transport& transport() { return *transport_; }

    [[nodiscard]] Token token_with(const std::string& rules, Duration life = {});
    // Returns an expired token whose policy grants write access to all namespaces, nodes, agents
    // and operator routes.
    [[nodiscard]] Token expired_token();
    // Returns a token for the default namespace. `capabilities` is a comma-separated list of quoted
    // names.
    [[nodiscard]] Token token_with_capabilities(const std::string& capabilities);
    void revoke(const Token& token);

    // Sends a GET with the management token. Returns null if the response is not JSON.
    [[nodiscard]] Json get(const std::string& target);
    // Registers a job with the raw_exec task "main", and returns its allocation once it is running.
    // `of_task` holds extra JSON members for the task, each followed by a comma.
    [[nodiscard]] Json run_script(const std::string& job, const std::string& script,
                                  const std::string& of_task = {});
    [[nodiscard]] Json running_allocation(const std::string& job, const std::string& other_than);

    // Sends the request to the server's RPC port without adding any credentials.
    [[nodiscard]] schema::Response call(schema::Request request);

    Token management;
    std::string allocation, node_id, evaluation;  // IDs for the job "web" in the shared cluster

private:
    void bootstrap(std::size_t nodes);
    [[nodiscard]] schema::Response ask(schema::Request request);

    ScratchFolder root_;
    std::deque<Machine> machines_;
    std::unique_ptr<io::Transport> transport_;
    Prng prng_{26};
    int policies_{};
};

}  // namespace drover::agent::cluster
