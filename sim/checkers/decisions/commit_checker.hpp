// Follows the committed log entry by entry, and passes those of today's engine to the rules in
// commit.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/cluster/observer.hpp"

namespace drover::sim {

class CommitChecker final : public Observer {
public:
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void log_written(World& world, const ServerProcess& server,
                     const raft::WriteLog& write) override;
    void servers_replaced(World& /*world*/) override { *this = {}; }

private:
    struct Proposal {
        std::uint32_t leader{};
        Instant at{};
        std::uint64_t applied_index{};  // the leader's, before it has proposed the entry
        std::optional<raft::Entry> entry{};
    };
    // Returns false if the next entry is not known.
    bool follow_entry(World& world, const ServerProcess& server);

    std::map<std::pair<std::uint64_t, raft::Term>, Proposal> proposals_;  // by index and term
    std::vector<state::StateView> states_;  // the latest ones, by ascending index
    std::map<std::uint32_t, std::pair<std::uint64_t, std::uint64_t>>
        before_step_;  // each server's applied and last index
    std::optional<raft::Term> forced_collection_term_;
};

}  // namespace drover::sim
