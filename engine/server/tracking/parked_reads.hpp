// Tracks the blocking queries that wait for a change, and those that a change has woken. Internal.
#pragma once

#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "engine/server/tracking/pending.hpp"
#include "engine/state/watch.hpp"

namespace drover::server {

class ParkedReads {
public:
    void park(RequestKey read, const std::vector<state::WatchKey>& keys) {
        watchers_.add(read, keys);
    }
    void forget(RequestKey read) { watchers_.remove(read); }

    void changed(const state::Changes& changes) { wake(watchers_.woken(changes)); }
    void wake(const std::vector<RequestKey>& reads) { woken_.insert(reads.begin(), reads.end()); }
    // Woken queries stay parked until forget(), because the change may not be the one that they
    // wait for.
    [[nodiscard]] std::set<RequestKey> take_woken() { return std::exchange(woken_, {}); }

    [[nodiscard]] std::size_t size() const { return watchers_.size(); }

private:
    state::Watchers watchers_;
    std::set<RequestKey> woken_;
};

}  // namespace drover::server
