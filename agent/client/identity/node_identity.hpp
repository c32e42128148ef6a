// How a node's agent proves itself to servers, and asks them for signatures.
#pragma once

#include "agent/client/identity/task_identities.hpp"
#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

// The node's id and secret never change.
[[nodiscard]] CallServer calls_as_node(AskServer ask, const schema::Node& node, std::string region);

// A registration gets the node's introduction token, where there is one; any other request stays.
// The file is read each time, so that a node that was refused needs no restart for a new token.
[[nodiscard]] client::RequestPtr with_introduction(client::RequestPtr request,
                                                   const Config& config);

// The node's own JWT, kept in a file and renewed at half of its life. A node has none until it is
// first asked for, so that a cluster without identities needs no root key.
class NodeIdentity {
public:
    using OnIdentity = std::function<void(const Result<HeldIdentity>&)>;

    NodeIdentity(std::filesystem::path file, CallServer call);
    ~NodeIdentity() { stop(); }

    // `then` is called once, from any thread, unless the agent stops before.
    void ask(bool renews, OnIdentity then);
    void stop();

private:
    struct Asked {
        bool renews{};
        OnIdentity then;
    };
    void run();
    [[nodiscard]] Result<HeldIdentity> fetch() const;

    const std::filesystem::path file_;
    const CallServer call_;
    std::stop_source stopping_;
    std::mutex mutex_;  // guards what follows
    std::condition_variable_any woken_;
    std::vector<Asked> asked_;
    std::jthread thread_;  // runs once there is an identity or a question
};

}  // namespace drover::agent
