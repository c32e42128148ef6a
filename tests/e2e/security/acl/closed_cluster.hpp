// A server and node agents with access control, each a process on loopback, and tokens for them.
#pragma once

#include <deque>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "io/transport/transport.hpp"
#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

[[nodiscard]] std::filesystem::path make_guard_folder();
// Null where the body is no JSON.
[[nodiscard]] Json json_of(const io::HttpResponse& response);
[[nodiscard]] io::HttpResponse send(const Machine& to, const std::string& token,
                                    const std::string& method, const std::string& target,
                                    const std::string& body = {});

struct Token {
    std::string secret;
    Uuid accessor;
};

// A JWT with the claims of this allocation's task, signed by a key of no cluster.
[[nodiscard]] std::string foreign_identity(const std::string& allocation);

class ClosedCluster {
public:
    struct Options {
        std::size_t nodes{1};
        std::string for_all{};     // at the top level of each configuration
        std::string for_client{};  // in the client block
        bool server_runs_tasks{};
        bool nodes_have_acl{true};
        std::vector<std::string> flags{};  // of each agent
    };
    // It is bootstrapped, and its nodes are ready. Throws where that does not happen.
    explicit ClosedCluster(const Options& options);
    ~ClosedCluster();

    // One server and one node, shared by the tests that leave them running. The job "web" runs
    // there, with the raw_exec task "main", the action "greet" and the output "hello".
    [[nodiscard]] static ClosedCluster& shared();

    [[nodiscard]] Machine& server() { return machines_.front(); }
    [[nodiscard]] Machine& node(std::size_t i = 0) { return machines_.at(i + 1); }
    // A connection to the server's RPC port, as any program can make one.
    [[nodiscard]] io::Transport& transport() { return *transport_; }

    [[nodiscard]] Token token_with(const std::string& rules, Duration life = {});
    // It had every right that a policy can give.
    [[nodiscard]] Token expired_token();
    // `capabilities` are quoted, with commas between them.
    [[nodiscard]] Token token_that_may(const std::string& capabilities);
    void revoke(const Token& token);

    // With the management token; null unless the answer is JSON.
    [[nodiscard]] Json get(const std::string& target);
    // Registers a job with the raw_exec task "main", and returns its allocation once that runs.
    // `of_task` holds further members of the task in JSON, each followed by a comma.
    [[nodiscard]] Json run_script(const std::string& job, const std::string& script,
                                  const std::string& of_task = {});
    [[nodiscard]] Json running_allocation(const std::string& job, const std::string& other_than);

    // At the server's RPC port, with the authentication that it has.
    [[nodiscard]] schema::Response call(schema::Request request);

    Token management;
    std::string allocation, node_id, evaluation;  // of "web", in the shared cluster

private:
    void bootstrap(std::size_t nodes);
    [[nodiscard]] schema::Response ask(schema::Request request);

    std::filesystem::path root_ = make_guard_folder();
    Ports ports_{9};
    std::deque<Machine> machines_;
    std::unique_ptr<io::Transport> transport_;
    Prng prng_{26};
    int policies_{};
};

}  // namespace drover::agent::cluster
