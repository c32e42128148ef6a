// Decides when a server registers its address and capabilities with its group (initially and after
// each change), and when a removed server asks whether it may rejoin. Internal.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "engine/server/members/group.hpp"
#include "engine/server/members/own_membership.hpp"
#include "engine/server/writes/draft.hpp"

namespace drover::server {

class Registration {
public:
    enum class Need : std::uint8_t { nothing, registration, question };

    explicit Registration(Instant now) : next_try_{now} {}

    // Whether this server's row in the servers table is up to date.
    [[nodiscard]] bool is_known(const Group& group, const schema::ServerInfo& self) const;
    // Returns what to do now. On `registration`, the caller must call begin().
    [[nodiscard]] Need due(Instant now, const Group& group, const OwnMembership& belonging,
                           const schema::ServerInfo& self);
    [[nodiscard]] std::optional<Instant> next_deadline(const Group& group,
                                                       const OwnMembership& belonging,
                                                       const schema::ServerInfo& self) const;
    // Picks the servers to ask in round-robin order.
    [[nodiscard]] std::optional<raft::RaftId> next_server_to_ask(const Group& group);

    [[nodiscard]] bool under_way() const { return under_way_; }
    void begin() { under_way_ = true; }
    void end(Instant now);
    void hurry(Instant now) { next_try_ = std::min(next_try_, now); }
    void pause(Instant now);
    // Call this when the server applies its own removal.
    void stay_out(Instant now);
    [[nodiscard]] bool may_rejoin(Instant now) const { return now >= rejoin_at_; }
    // Call this when the server's own metadata has changed.
    void metadata_changed(Instant now);

private:
    [[nodiscard]] Need need(const Group& group, const OwnMembership& belonging,
                            const schema::ServerInfo& self) const;

    Instant next_try_;
    Instant rejoin_at_{};
    bool under_way_ = false;
    state::ServerPtr row_;  // last row found up to date; saves a comparison in every step
    raft::RaftId last_asked_;
};

}  // namespace drover::server
