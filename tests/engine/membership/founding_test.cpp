// Tests bootstrap: of two clusters that share a server, at most one is ever formed, and all servers
// end up in a working cluster once the faults stop.
#include <gtest/gtest.h>

#include "tests/engine/membership/world.hpp"
#include "tests/long_form.hpp"

namespace drover::membership {
namespace {

using Server = World::Server;

bool overlap(const std::vector<Uuid>& a, const std::vector<Uuid>& b) {
    return std::any_of(a.begin(), a.end(), [&](const Uuid& id) {
        return std::find(b.begin(), b.end(), id) != b.end();
    });
}

void expect_one_cluster_for_each(const World& world, std::uint64_t seed) {
    for (const auto& a : world.formed) {
        for (const auto& b : world.formed) {
            EXPECT_TRUE(a == b || !overlap(a, b)) << "seed " << seed;
        }
        for (const Server& server : world.servers) {
            EXPECT_TRUE(!server.cluster || server.cluster == a || !overlap(a, {server.card.id}))
                << "seed " << seed << ": " << server.card.name << " is counted on by two clusters";
        }
    }
}

TEST(Founding, overlapping_first_clusters_are_never_both_formed) {
    std::size_t formed = 0;
    const unsigned seeds = quick_or_long(40U, 200U);
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        World world{seed, 3 + seed % 3, 3};
        for (Server& server : world.servers) {
            server.dated = seed % 2 == 0 || world.prng.chance(1, 2);
            world.start(server);
        }
        world.loss_percent = static_cast<unsigned>(seed % 60);
        const std::uint64_t crash_every = 5 + world.prng.below(200);
        for (int i = 0; i < 3000; ++i) {
            world.something_happens();
            if (!world.prng.chance(1, crash_every)) continue;
            Server& victim = world.servers[world.prng.below(world.servers.size())];
            world.crash(victim);
            world.start(victim);
        }
        EXPECT_TRUE(world.settle()) << "seed " << seed;
        expect_one_cluster_for_each(world, seed);
        formed += world.formed.size();
    }
    EXPECT_GE(formed, seeds);
}

// Runs until some server forms a cluster, and returns that cluster's coordinator.
Server* coordinator_of_first(World& world) {
    for (int i = 0; i < 60000 && world.formed.empty(); ++i) world.something_happens();
    return world.formed.empty() ? nullptr : world.find(world.formed.front().front());
}

// The coordinator dies before Raft has written anything. The others may or may not have heard its
// decision.
TEST(Founding, a_coordinator_that_dies_after_any_step_forms_its_cluster_when_it_is_back) {
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        World world{seed, 3, 3};
        world.loss_percent = static_cast<unsigned>(seed % 40);
        Server* const coordinator = coordinator_of_first(world);
        ASSERT_NE(coordinator, nullptr) << "seed " << seed;
        for (std::uint64_t more = world.prng.below(40); more > 0; --more) world.something_happens();
        world.crash(*coordinator);
        for (int i = 0; i < 2000; ++i) world.something_happens();
        world.start(*coordinator);
        EXPECT_TRUE(world.settle()) << "seed " << seed;
        expect_one_cluster_for_each(world, seed);
    }
}

TEST(Founding, a_coordinator_is_not_needed_once_one_server_knows_its_decision) {
    std::size_t without = 0;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        World world{seed, 3, 3};
        world.loss_percent = static_cast<unsigned>(seed % 40);
        Server* const coordinator = coordinator_of_first(world);
        ASSERT_NE(coordinator, nullptr) << "seed " << seed;
        const auto told = [&] {
            return std::any_of(world.servers.begin(), world.servers.end(), [&](const Server& one) {
                return &one != coordinator && one.disk.promise && one.disk.promise->decided;
            });
        };
        for (int i = 0; i < 2000 && !told(); ++i) world.something_happens();
        if (!told()) continue;
        without += coordinator->cluster ? 0 : 1;
        world.crash(*coordinator);
        EXPECT_TRUE(world.settle()) << "seed " << seed;
        expect_one_cluster_for_each(world, seed);
    }
    EXPECT_GT(without, 100U);
}

TEST(Founding, one_server_that_expects_one_forms_its_cluster_alone) {
    World world{7, 1, 1};
    ASSERT_TRUE(world.settle());
    ASSERT_EQ(world.formed.size(), 1U);
    EXPECT_EQ(world.formed.front(), (std::vector<Uuid>{world.servers[0].card.id}));
}

TEST(Founding, too_few_servers_form_nothing) {
    World world{7, 2, 3};
    for (int i = 0; i < 5000; ++i) world.something_happens();
    EXPECT_TRUE(world.formed.empty());
}

TEST(Founding, a_server_that_expects_nothing_joins_the_cluster_of_others) {
    World world{9, 4, 3};
    world.servers[3].card.bootstrap_expect = 0;
    world.start(world.servers[3]);
    ASSERT_TRUE(world.settle());
    EXPECT_TRUE(world.servers[3].awaiting);
    EXPECT_FALSE(overlap(world.formed.front(), {world.servers[3].card.id}));
}

TEST(Founding, different_expectations_form_nothing) {
    World world{11, 3, 3};
    world.servers[2].card.bootstrap_expect = 2;
    world.start(world.servers[2]);
    for (int i = 0; i < 5000; ++i) world.something_happens();
    EXPECT_TRUE(world.formed.empty());
}

}  // namespace
}  // namespace drover::membership
