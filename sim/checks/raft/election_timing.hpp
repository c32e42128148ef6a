// Checks that no election is needless or late, by each server's own clock. The knob
// `election_timeout` promises that "a follower starts an election after it has not heard from a
// leader for one to two times this duration". Section numbers refer to the Raft thesis.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/raft/raft.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class ElectionTiming final : public Observer {
public:
    void server_started(World& world, const ServerProcess& server) override;
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;

private:
    // What the process of one server has heard and said.
    struct Member {
        raft::Role role{};
        raft::Term term;
        std::optional<raft::RaftId> leader;
        Instant now{};  // of the step in progress
        // The latest message of this term's leader. A closed connection or a handover ends it.
        std::optional<Instant> led_at;
        std::optional<Instant> quiet_since;  // nothing has given it a reason to wait since
        // A leader keeps these for its term.
        Instant elected_at{};
        raft::ConfState members;
        Instant members_changed_at{};
        std::map<raft::RaftId, Instant> responded_at, sent_at;
        // These describe the inputs of the step in progress.
        std::vector<raft::Term> leaders;  // of the messages of leaders
        std::vector<std::pair<raft::RaftId, raft::Term>> followers;
        bool is_released{}, is_asked_to_vote{};
        std::optional<raft::RaftId> only_candidate;  // its request is the step's only input
    };

    static void note_message(Member& member, const raft::Message& message);
    static void remember_step(Member& member, const raft::Raft& after,
                              const std::vector<server::Effect>& effects);
    // Each returns the violation as a phrase that follows the server's name, or "".
    [[nodiscard]] static std::string_view follower_fault(
        const Member& member, const raft::Raft& after, const std::vector<server::Effect>& effects);
    [[nodiscard]] static std::string_view resignation_fault(const Member& member,
                                                            const raft::Raft& after);
    [[nodiscard]] static std::string_view silence_fault(const Member& member,
                                                        const raft::Raft& after);

    std::map<std::uint32_t, Member> members_;  // by the server's number
};

}  // namespace drover::sim
