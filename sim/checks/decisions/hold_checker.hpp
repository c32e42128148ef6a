// A held cluster places, stops and restarts nothing by itself, and gives up on no node. The
// deadlines of its deployments and drains stand still.
#pragma once

#include <optional>

#include "sim/checks/decisions/commit.hpp"

namespace drover::sim {

class HoldChecker {
public:
    void check(const Commit& commit);

private:
    std::optional<WallTime> began_;  // it outlasts the servers, as a snapshot does
};

}  // namespace drover::sim
