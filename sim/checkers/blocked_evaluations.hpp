// The check "blocked": an evaluation stays blocked only while its job does not fit. The next change
// of the cluster usually hides a missed wake-up, so this check also runs during the faults.
#pragma once

#include <cstdint>
#include <set>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"

namespace drover::sim {

class World;

class BlockedEvaluationChecker {
public:
    // Runs periodically.
    void check(World& world);

private:
    Instant next_check_{};
    std::uint64_t checked_index_{};
    std::set<Uuid> suspects_;  // the last check found capacity for these evaluations
};

}  // namespace drover::sim
