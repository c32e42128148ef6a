// Compares plans with a brute-force optimum on drawn clusters.
#include <algorithm>
#include <iostream>

#include "tests/engine/rebalance/small_cluster.hpp"

namespace drover::scheduler::testing {
namespace {

using Counts = SmallCluster::Counts;

// In every second cluster, zone 0 has just returned empty.
SmallCluster drawn_cluster(std::uint64_t seed, std::size_t scale = 1) {
    Prng prng{seed};
    SmallCluster cluster;
    const std::size_t zones = 2 + prng.below(2), nodes = scale * (3 + prng.below(3));
    for (std::size_t node = 0; node < nodes; ++node)
        cluster.nodes.push_back({node % zones, 4 + static_cast<int>(prng.below(5))});
    const std::size_t jobs = nodes == 5 ? 2 : scale * (2 + prng.below(2));
    for (std::size_t job = 0; job < jobs; ++job) {
        cluster.sizes.push_back(1 + static_cast<int>(prng.below(3)));
        cluster.counts.emplace_back(nodes);
        for (std::uint64_t left = 2 + prng.below(5); left > 0; --left) {
            const std::size_t node = prng.below(nodes);
            if ((seed % 2 == 0 || cluster.nodes[node].zone != 0) &&
                cluster.free_slots(cluster.counts, node) >= cluster.sizes[job])
                ++cluster.counts[job][node];
        }
    }
    return cluster;
}

struct Goal {
    std::string name;
    SmallCluster::JobEdit edit;
    std::function<int(const SmallCluster&, const Counts&)> cost;
    int waiting_size{};  // of a job that is submitted last
};

schema::Rebalance plan_towards(const SmallCluster& cluster, const Goal& goal) {
    Harness harness;
    cluster.fill(harness, goal.edit);
    if (goal.waiting_size > 0) harness.run(SmallCluster::job("waiting", 1, goal.waiting_size));
    return plan_for(harness, goal.name);
}

// Returns in how many clusters some sequence of moves reaches a lower cost than the plan.
int compare_with_optimum(const Goal& goal) {
    int planned = 0, fewest = 0, beaten = 0;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        SCOPED_TRACE(seed);
        const SmallCluster before = drawn_cluster(seed);
        SmallCluster after = before;
        const schema::Rebalance plan = plan_towards(before, goal);
        after.carry_out(plan);
        EXPECT_EQ(plan_towards(after, goal).moves_size(), 0);
        const int cost = goal.cost(before, after.counts);
        const auto moves_for = [&](int most) {
            return before.fewest_moves(
                [&](const Counts& one) { return goal.cost(before, one) <= most; });
        };
        const int optimum = moves_for(cost).value_or(0);
        EXPECT_LE(2 * plan.moves_size(), 3 * optimum);
        planned += plan.moves_size();
        fewest += optimum;
        if (cost > 0 && moves_for(cost - 1)) ++beaten;
    }
    std::cout << goal.name << ": " << planned << " moves, optimum " << fewest
              << "; a better result exists in " << beaten << " of 200 clusters\n";
    EXPECT_GT(planned, 20);
    return beaten;
}

// Counts the allocations that an even spread would have in other zones.
int misplaced(const SmallCluster& cluster, const Counts& counts) {
    int moves = 0;
    for (const std::vector<int>& of_job : counts) {
        std::vector<int> zones(std::ranges::max(cluster.nodes, {}, &SmallCluster::Node::zone).zone +
                               1);
        for (std::size_t node = 0; node < of_job.size(); ++node)
            zones[cluster.nodes[node].zone] += of_job[node];
        for (; std::ranges::max(zones) - std::ranges::min(zones) > 1; ++moves) {
            --*std::ranges::max_element(zones);
            ++*std::ranges::min_element(zones);
        }
    }
    return moves;
}

TEST(RebalanceOptimum, spreads) {
    EXPECT_LE(compare_with_optimum({"preferences", spread_over_zones, misplaced}), 10);
}

TEST(RebalanceOptimum, room_for_a_blocked_job) {
    constexpr int size = 6;
    const auto waiting = [](const SmallCluster& cluster, const Counts& counts) {
        for (std::size_t node = 0; node < cluster.nodes.size(); ++node) {
            if (cluster.free_slots(counts, node) >= size) return 0;
        }
        return 1;
    };
    EXPECT_LE(compare_with_optimum({"blocked", {}, waiting, size}), 10);
}

// One goal may move an allocation on that another has moved. The plan has one move for it.
TEST(RebalanceOrder, each_move_fits_at_its_turn) {
    schema::RebalanceQuery query;
    for (const char* const goal : {"preferences", "empty"}) query.add_goals(goal);
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        SCOPED_TRACE(seed);
        SmallCluster cluster = drawn_cluster(seed, 3);
        Harness harness;
        cluster.fill(harness, spread_over_zones);
        SmallCluster{cluster}.carry_out(plan_rebalance(harness.view(), query).value());
        cluster.carry_out(plan_for(harness, "preferences"));
        EXPECT_EQ(plan_towards(cluster, {"preferences", spread_over_zones, {}}).moves_size(), 0);
    }
}

TEST(RebalanceOptimum, empty_nodes) {
    const auto used_nodes = [](const SmallCluster& cluster, const Counts& counts) {
        int used = 0;
        for (std::size_t node = 0; node < cluster.nodes.size(); ++node) {
            const int slots = cluster.nodes[node].slots;
            if (cluster.free_slots(counts, node) == slots) continue;
            used += cluster.free_slots(cluster.counts, node) == slots
                        ? 100
                        : 1;  // an empty node stays empty
        }
        return used;
    };
    EXPECT_LE(compare_with_optimum({"empty", {}, used_nodes}), 10);
}

}  // namespace
}  // namespace drover::scheduler::testing
