// A cluster as a table of counts, for which a brute-force search finds the fewest moves.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "engine/scheduler/rebalance/rebalance.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {

struct SmallCluster {
    static constexpr int mb_per_slot = 256;
    struct Node {
        std::size_t zone{};
        int slots{};
    };
    using Counts = std::vector<std::vector<int>>;  // by job and node
    using JobEdit = std::function<void(schema::Job&)>;

    std::vector<Node> nodes;
    std::vector<int> sizes;  // the slots that one allocation takes, by job
    Counts counts;

    [[nodiscard]] int free_slots(const Counts& layout, std::size_t node) const;
    // Returns the fewest moves after which `is_goal` holds. Each move must fit when it is made.
    [[nodiscard]] std::optional<int> fewest_moves(
        const std::function<bool(const Counts&)>& is_goal) const;

    // Jobs and nodes are named by their numbers.
    [[nodiscard]] static schema::Job job(const std::string& name, int count, int size);
    void fill(Harness& harness, const JobEdit& edit) const;
    // Applies the moves in their order. The test fails if one does not fit.
    void carry_out(const schema::Rebalance& plan);
};

[[nodiscard]] schema::Rebalance plan_for(const Harness& harness, const std::string& goal);
void spread_over_zones(schema::Job& job);

}  // namespace drover::scheduler::testing
