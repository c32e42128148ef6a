// How an agent without a server of its own asks one: over the transport, to one server at a time,
// turning to the next when it does not answer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "agent/rpc/ask_server.hpp"
#include "agent/rpc/server_choice.hpp"
#include "engine/server/boundary.hpp"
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
    // Those to which a connection is kept.
    [[nodiscard]] std::set<std::string> servers() const;
    // An operator says where the servers are. It counts until the cluster names them again.
    void turn_to(const std::vector<std::string>& servers);

private:
    struct Question {
        server::RequestPtr request;
        Duration timeout{};
        Reply reply;
        std::string server;  // that is being asked
        io::RequestId under_way{};
        bool turned{};  // away from it, before it answered
        std::set<std::string> tried;
        std::string trouble;  // with the last one that did not answer
    };

    void try_next(RequestHandle asked);
    void heard(RequestHandle asked, const std::string& server, io::RequestOutcome outcome);
    void not_heard(RequestHandle asked, const std::string& server,
                   const io::RequestFailure& failure);
    void turn_from(const std::string& server, const std::string& trouble,
                   bool (*turns)(const schema::Request&));
    void learn(const schema::Response& response);
    void tidy();

    io::Transport& transport_;
    mutable std::mutex mutex_;  // held while the transport is told what to do: it takes notes only
    ServerChoice choice_;
    OnNamed on_named_;
    std::map<RequestHandle, Question> questions_;
    RequestHandle last_asked_{0};
    std::set<std::string> kept_;     // of which the transport keeps a connection open
    std::set<std::string> dialled_;  // these, and others that were asked
};

}  // namespace drover::agent
