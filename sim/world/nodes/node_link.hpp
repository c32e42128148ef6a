// Carries a node agent's requests to the servers. The engine's Failover chooses the server and
// decides what is sent again, as it does in the real agent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "engine/client/node/failover.hpp"
#include "sim/world/network/requests.hpp"

namespace drover::sim {

class World;

// Signing needs cryptography, so this query stands in for it: both need a server with a leader.
[[nodiscard]] server::RequestPtr signing_request();

class NodeLink {
public:
    explicit NodeLink(std::uint32_t node) : node_{node} {}

    // The agent is configured with the first addresses of all servers, beginning with this one.
    void start(const World& world, std::uint32_t first_server);
    // The open requests get no answer.
    void stop(World& world);
    using Failover = client::Failover;
    Failover::RequestId ask(World& world, server::RequestPtr request, OnAnswer on_answer);
    void abandon(World& world, Failover::RequestId id);

private:
    struct Question {
        OnAnswer on_answer;
        std::optional<std::uint64_t> attempt{};  // its id in World::requests
        bool may_have_arrived{};
        bool is_query{}, is_watch{};
        std::string server{};  // of the open attempt
        std::set<std::string> tried{};
    };

    void require(World& world, bool holds, std::string_view violation) const;
    void carry_out(World& world, const Failover::Effects& effects);
    void send(World& world, const Failover::Send& attempt);
    void complete(World& world, const Failover::Send& attempt, const Answer& answer);

    std::uint32_t node_;
    std::optional<Failover> failover_;
    std::map<Failover::RequestId, Question> questions_;
    std::set<std::string> failed_;  // configured addresses, until they answer again
    std::set<std::string> saved_;   // the addresses that the agent keeps for its next start
    Failover::RequestId next_id_{1};
};

}  // namespace drover::sim
