// Follows the committed log entry by entry, and passes those of today's engine to the rules in
// commit.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "sim/checks/decisions/hold_checker.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class CommitChecker final : public Observer {
public:
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& /*world*/) override {
        const HoldChecker hold = hold_;
        *this = {};
        hold_ = hold;
    }

    // Whether this child of a periodic job came more than a minute before its time, by the true
    // clock.
    [[nodiscard]] bool was_launched_early(const state::JobKey& child) const {
        return early_launches_.contains(child);
    }

private:
    struct Proposal {
        std::uint32_t leader{};
        Instant at{};
        std::uint64_t applied_index{};  // the leader's, before it has proposed the entry
    };
    void follow(World& world, const state::StateView& view, std::uint64_t index,
                const Proposal& proposal);
    // Returns its work, in the sampler's units.
    std::size_t judge(World& world, std::uint64_t index, const schema::Entry& entry,
                      const Proposal& proposal, bool is_touched);

    std::map<std::pair<std::uint64_t, raft::Term>, Proposal> proposals_;  // by index and term
    std::map<std::uint32_t, std::pair<std::uint64_t, std::uint64_t>>
        before_step_;  // each server's applied and last index
    std::set<state::JobKey> early_launches_;
    std::optional<Instant> forced_collection_at_;
    Instant storage_changed_at_{};
    HoldChecker hold_;
};

}  // namespace drover::sim
