// Authenticates a client agent to the servers, and manages the node's identity JWT.
#pragma once

#include "agent/client/identity/task_identities.hpp"
#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

// Returns a function that makes host calls as this node. It copies the node's id and secret, which
// never change.
[[nodiscard]] CallServer calls_as_node(AskServer ask, const schema::Node& node, std::string region);

// Adds the introduction token, if there is one, to a node registration. Other requests are returned
// unchanged. The token file is read on every call, so a rejected node picks up a new token without
// a restart.
[[nodiscard]] client::RequestPtr with_introduction(client::RequestPtr request,
                                                   const Config& config);

// Stores the node's identity JWT in a file, and renews it at half of its TTL. The JWT is first
// fetched on demand, so that a cluster that uses no identities needs no root key.
class NodeIdentity {
public:
    using OnIdentity = std::function<void(const Result<StoredJwt>&)>;

    NodeIdentity(std::filesystem::path file, CallServer call);
    ~NodeIdentity() { stop(); }

    // `then` is called once, from any thread, unless the agent stops first.
    void ask(bool renews, OnIdentity then);
    void stop();

private:
    struct PendingRequest {
        bool renews{};
        OnIdentity then;
    };
    void run();
    [[nodiscard]] Result<StoredJwt> fetch() const;

    const std::filesystem::path file_;
    const CallServer call_;
    std::stop_source stopping_;
    std::mutex mutex_;  // guards the members below
    std::condition_variable_any woken_;
    std::vector<PendingRequest> asked_;
    std::jthread thread_;  // started by a stored identity or by the first request
};

}  // namespace drover::agent
