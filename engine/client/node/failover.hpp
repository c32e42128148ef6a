// Decides to which server a client agent sends each request, which requests it sends again to
// another server, and which connections it keeps. It serves the node's engine and every other part
// of the agent, so it has a boundary of its own. It needs no clock: the host times out each
// attempt.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/client/node/server_choice.hpp"

namespace drover::client {

class Failover {
public:
    using RequestId = std::uint64_t;

    // One attempt. The host completes it with answered() or failed(). A request goes to each server
    // at most once, and has one attempt at a time.
    struct Send {
        RequestId id{};
        std::string server;
        RequestPtr request;
        Duration timeout{};
    };
    // Ends the request's current attempt. Its outcome is ignored.
    struct Cancel {
        RequestId id{};
    };
    // Ends a request. Without a response, `reason` says why.
    struct Reply {
        RequestId id{};
        ResponsePtr response;
        std::string reason{};
        bool never_sent{};  // the request had no effect
    };
    // Servers reach a node over the connections that it has dialled.
    struct Connect {
        std::string server;
    };
    struct Disconnect {
        std::string server;
    };
    // The cluster has named other addresses than before.
    struct SaveServers {
        std::vector<std::string> servers;
    };
    using Effect = std::variant<Send, Cancel, Reply, Connect, Disconnect, SaveServers>;
    using Effects = std::vector<Effect>;

    // Call begin() first.
    explicit Failover(ServerChoice choice) : choice_{std::move(choice)} {}

    void begin(Effects& effects) { update_connections(effects); }
    // Each server that is tried gets the whole timeout.
    void ask(RequestId id, RequestPtr request, Duration timeout, Effects& effects);
    // The request gets no Reply.
    void abandon(RequestId id, Effects& effects);
    // `response` is null if it cannot be decoded.
    void answered(RequestId id, const std::string& server, ResponsePtr response, Effects& effects);
    void failed(RequestId id, const std::string& server, std::string reason, bool never_sent,
                Effects& effects);
    void dial_failed(const std::string& server) { choice_.failed(server); }
    // A server has announced the addresses of all servers.
    void announced(const schema::Response& response, Effects& effects);
    // An operator names the servers. The list holds until the cluster names others.
    void set_servers(const std::vector<std::string>& servers, Effects& effects);

    [[nodiscard]] std::string current() const { return choice_.next(); }
    [[nodiscard]] bool has_server() const { return choice_.has_server(); }
    [[nodiscard]] const std::set<std::string>& connected() const { return kept_; }

private:
    struct Pending {
        RequestPtr request;
        Duration timeout{};
        std::string server{};  // of the current attempt
        std::set<std::string> tried{};
        std::string last_error{"none has been found yet"};
    };
    using Requests = std::map<RequestId, Pending>;

    void try_next(Requests::iterator request, Effects& effects);
    void move_requests(const std::string& server, const std::string& reason,
                       bool (*moves)(const schema::Request&), Effects& effects);
    void learn(std::vector<std::string> servers, Effects& effects);
    void update_connections(Effects& effects);

    ServerChoice choice_;
    Requests requests_;
    std::set<std::string> kept_;     // the servers to which the host keeps a connection open
    std::set<std::string> dialled_;  // those, and the others that a request was sent to
};

}  // namespace drover::client
