// Checks the Raft messages of servers that run the current release: a leader claims no more than
// its followers have acknowledged, and every server reacts to a message by the rules in
// message_rules.hpp.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "engine/server/boundary.hpp"
#include "sim/checks/raft/message_rules.hpp"

namespace drover::sim {

class ServerProcess;
class World;

class ProtocolChecker {
public:
    void server_started(World& world, const ServerProcess& server);
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs);
    void step_ended(World& world, const ServerProcess& server,
                    const std::vector<server::Effect>& effects);
    void message_sent(World& world, const ServerProcess& server, const raft::Message& message);

private:
    struct Peer {
        std::map<raft::Term, raft::Index> acknowledged;  // the highest index in each term
        Instant heartbeat_answered{};
        std::uint64_t read{};  // the context of the peer's latest ReadIndex request
        Instant read_requested_at{};
        // The remaining fields describe the peer's last step.
        std::optional<Reaction> reaction;
        raft::Index commit_before, applied_before;
        bool led_before{};
        raft::ConfState members;
        bool members_changed{};
    };
    [[nodiscard]] Peer& peer(raft::RaftId id) { return peers_[id]; }
    void remember(Instant now, const raft::Message& message);
    // Each check returns the violation as a phrase that follows the server's name, or an empty
    // string.
    [[nodiscard]] std::string_view check_members(const raft::Raft& member);
    [[nodiscard]] std::string_view check_commit(const raft::Raft& leader);
    [[nodiscard]] std::string_view check_read(const raft::Raft& leader, const Peer& requester,
                                              const raft::MsgReadIndexResp& answer);
    [[nodiscard]] std::string_view check_message(const raft::Raft& sender,
                                                 const raft::Message& message);

    std::map<raft::RaftId, Peer> peers_;
    // The highest index that any server has applied, and the membership at that index.
    raft::Index newest_applied_;
    raft::ConfState newest_members_;
};

}  // namespace drover::sim
