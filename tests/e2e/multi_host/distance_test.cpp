// Tests a cluster whose servers are connected by high-latency links.
#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>

#include "tests/e2e/harness/cluster.hpp"
#include "tests/e2e/harness/raw_connection.hpp"
#include "tests/e2e/harness/tools.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr int reads = 5;

// Measures the round-trip time as the duration of a TCP connect.
Milliseconds round_trip(const Host& from, const Host& to) {
    const NetworkNamespaceScope scope{from.first_process()};
    const auto began = Clock::now();
    const RawConnection connection{4647, "", {.to = to.address()}};
    return Clock::now() - began;
}

// Returns the median latency of a consistent read. The client runs on the server's host, so its own
// connection adds no delay.
Milliseconds consistent_read(const Host& host) {
    const NetworkNamespaceScope scope{host.first_process()};
    Api api{"http://127.0.0.1:4646"};
    EXPECT_TRUE(api.get("/v1/jobs?stale"));  // opens the connection
    std::vector<Milliseconds> times;
    for (int i = 0; i < reads; ++i) {
        const auto started = Clock::now();
        EXPECT_TRUE(api.get("/v1/jobs?consistent")) << host.name();
        times.emplace_back(Clock::now() - started);
    }
    std::sort(times.begin(), times.end());
    return times[reads / 2];
}

std::uint64_t term(const Machine& server) {
    return number(server.get("/v1/operator/raft/state"), {"Term"});
}

TEST(Distance, at_300_ms_reads_take_at_most_three_round_trips_and_the_leader_stays) {
    if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    Cluster cluster{AsTheyCome{{}, "", 3, 0}};
    for (Machine* machine : cluster.machines())
        cluster.host_of(*machine).delay(std::chrono::milliseconds{75});
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    const std::size_t leader = *cluster.leader();
    const std::uint64_t first_term = term(cluster.server(leader));
    for (int round = 0; round < 3; ++round) {
        for (std::size_t i = 0; i < cluster.server_count(); ++i) {
            const Host& here = cluster.host_of(cluster.server(i));
            const Host& there = cluster.host_of(cluster.server(i == leader ? (i + 1) % 3 : leader));
            const Milliseconds before = round_trip(here, there);
            const Milliseconds read = consistent_read(here);
            // Use the slower of two measurements, because a busy test machine adds latency.
            const Milliseconds trip = std::max(before, round_trip(here, there));
            std::cout << here.name() << (i == leader ? ", the leader" : "") << ": a read takes "
                      << read.count() << " ms, a round trip " << trip.count() << " ms" << std::endl;
            EXPECT_GE(trip.count(), 300);
            EXPECT_LE(read.count(), 3 * trip.count()) << here.name();
        }
    }
    EXPECT_EQ(cluster.leader(), leader);
    for (std::size_t i = 0; i < cluster.server_count(); ++i)
        EXPECT_EQ(term(cluster.server(i)), first_term) << cluster.server(i).name();
}

}  // namespace
}  // namespace drover::agent::hosts
