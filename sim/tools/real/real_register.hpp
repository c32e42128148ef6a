// One client of a compare-and-set register in a real cluster.
#pragma once

#include "sim/script/workloads/history.hpp"
#include "sim/tools/real/real_world.hpp"

namespace drover::sim {

class RealRegister {
public:
    // Reads the register at the leader, and then writes the next value.
    void operate(RealWorld& world);
    // Reads once more, and fails the run unless the history is linearizable.
    void finish(RealWorld& world);

private:
    // Returns the modify index.
    std::optional<std::uint64_t> read(RealWorld& world);

    std::vector<Operation> history_;
};

}  // namespace drover::sim
