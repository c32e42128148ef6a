// Asks for an evaluation whenever a job's surges could start or end. The scheduler decides the
// rest.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::control {

class SurgeWatcher {
public:
    void take_over(const state::StateView& view, Instant now);
    void changed(const state::Changes& changes, const state::StateView& after, Instant now);
    // Returns an entry with evaluations, or null. The caller must retry it until it is proposed.
    [[nodiscard]] EntryPtr work(const state::StateView& applied, Instant now, const Mint& mint);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return next_round_; }
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // All that the scheduler's decisions about a job's surges depend on, by allocation.
    using Facts = std::map<Uuid, std::vector<bool>>;

    [[nodiscard]] static Facts facts_of(const state::StateView& view, const state::JobPtr& job);
    void forget_facts(const state::JobKey& key);
    void touch(const state::JobKey& key, const state::StateView& view, Instant now);

    std::map<state::JobKey, Facts> evaluated_;  // only jobs that have any
    std::set<state::JobKey> touched_;
    std::set<Uuid> draining_;
    std::optional<Instant> next_round_;
};

}  // namespace drover::control
