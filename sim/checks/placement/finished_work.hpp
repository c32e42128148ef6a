// Checks that finished batch work does not run again: after an allocation has completed on its own,
// no allocation with the same name is placed for the same revision of the job.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class FinishedWorkChecker {
public:
    // `changed` lists the allocations that are new or modified in `view`.
    void check(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    // The fields are the job's id, create index and revision, and the allocation's name.
    using Work = std::tuple<std::string, std::uint64_t, std::uint64_t, std::string>;

    struct Completion {
        std::uint64_t index;  // at which it was first seen
        std::uint64_t version;
    };
    std::map<Work, Completion> done_;
    std::uint64_t restore_index_{};
};

}  // namespace drover::sim
