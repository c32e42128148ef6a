// What ends by the leader's clock: locks that nobody renews, and tokens long past their time. A new
// leader starts every lock's timer anew, so a lock may last longer than its holder asked, never
// shorter.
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
    // False where the lock has another id or its time has run out.
    [[nodiscard]] bool renew(const state::JobKey& variable, const std::string& lock, Instant now);

    // Entries to propose. A release that is not applied is proposed again after a while.
    [[nodiscard]] std::vector<control::EntryPtr> due(const state::StateView& view, Instant now,
                                                     const control::Mint& mint);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] std::size_t locks() const { return timers_.size(); }
    // Those whose time has run out, and whose delay has not.
    [[nodiscard]] std::size_t lapsed_locks(Instant now) const;

private:
    struct Timer {
        schema::VariableLock lock;
        Instant lapses;    // it can be renewed until then
        Instant released;  // after the lock's delay
    };
    void start(const state::JobKey& variable, const schema::VariableLock& lock, Instant now);
    void stop(const state::JobKey& variable);
    [[nodiscard]] control::EntryPtr sweep(const state::StateView& view, Instant now,
                                          const control::Mint& mint);

    Duration expired_token_age_;
    std::optional<Instant> next_sweep_;  // none without access control
    std::map<state::JobKey, Timer> timers_;
    std::set<std::pair<Instant, state::JobKey>> releases_;
};

}  // namespace drover::server
