// The leader's timers for locks that are not renewed and for long-expired tokens. A new leader
// restarts every lock's timer, so a lock may last longer than its TTL but never shorter.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/acl/config.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::server {

class Expiries {
public:
    Expiries(const acl::Config& config, const state::StateView& view, Instant now);

    void applied(const schema::Entry& entry, const state::Changes& changes,
                 const state::StateView& view, Instant now);
    // Returns false if the lock has another ID or has lapsed.
    [[nodiscard]] bool renew(const state::JobKey& variable, const std::string& lock, Instant now);

    // Returns the entries to propose. A release that does not get applied is proposed again later.
    [[nodiscard]] std::vector<control::EntryPtr> due(const state::StateView& view, Instant now,
                                                     const control::Mint& mint);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] std::size_t locks() const { return timers_.size(); }
    // Counts the locks whose TTL has run out but whose lock delay has not.
    [[nodiscard]] std::size_t lapsed_locks(Instant now) const;

private:
    struct Timer {
        schema::VariableLock lock;
        Instant lapses;    // the lock can be renewed until then
        Instant released;  // `lapses` plus the lock delay
    };
    void start(const state::JobKey& variable, const schema::VariableLock& lock, Instant now);
    void stop(const state::JobKey& variable);
    [[nodiscard]] control::EntryPtr sweep(const state::StateView& view, Instant now,
                                          const control::Mint& mint);

    Duration expired_token_age_;
    std::optional<Instant> next_sweep_;  // nullopt if ACLs are disabled
    std::map<state::JobKey, Timer> timers_;
    std::set<std::pair<Instant, state::JobKey>> releases_;
};

}  // namespace drover::server
