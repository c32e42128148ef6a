// How an agent without a server of its own asks one: it carries out the decisions of
// client::Failover on the transport.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "agent/rpc/ask_server.hpp"
#include "engine/client/node/failover.hpp"
#include "engine/server/request_ptr.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class ServerLink {
public:
    // A response, or the reason why there is none and whether the request was never handled.
    using Reply =
        std::function<void(server::ResponsePtr response, std::string reason, bool never_sent)>;

    // Told, with a lock held, whenever the cluster names other addresses than before.
    using OnNamed = std::function<void(std::vector<std::string> servers)>;

    // `servers` are "host:port"; those that are `remembered` are asked where none of these answers.
    // The transport's callbacks end before this object does.
    ServerLink(io::Transport& transport, std::vector<std::string> servers,
               std::vector<std::string> remembered = {}, OnNamed on_named = {});

    // Each server that is asked gets the whole timeout. The reply comes once, from any thread.
    RequestHandle ask(server::RequestPtr request, Duration timeout, Reply reply);
    // The asker has gone: no reply, and nothing of the request is kept, here or on the server.
    void abandon(RequestHandle asked);
    // A server says unasked where all of them are now.
    void told(const std::string& bytes);
    // From the transport: which servers cannot be reached.
    void peer_event(const io::PeerEvent& event);
    [[nodiscard]] std::string current() const;
    [[nodiscard]] bool has_server() const;
    // Those to which a connection is kept.
    [[nodiscard]] std::set<std::string> servers() const;
    // An operator says where the servers are. It counts until the cluster names them again.
    void turn_to(const std::vector<std::string>& servers);

private:
    using Failover = client::Failover;
    struct Question {
        Reply reply;
        io::RequestId under_way{};
    };

    // Calls `change` with the lock held, and carries out its effects. Replies run without the lock.
    void update(const std::function<void(Failover::Effects&)>& change);
    void send(const Failover::Send& attempt);
    void heard(RequestHandle asked, const std::string& server, const io::RequestOutcome& outcome);

    io::Transport& transport_;
    mutable std::mutex mutex_;  // held while the transport is told what to do: it takes notes only
    Failover failover_;
    OnNamed on_named_;
    std::map<RequestHandle, Question> questions_;
    RequestHandle last_asked_{0};
};

}  // namespace drover::agent
