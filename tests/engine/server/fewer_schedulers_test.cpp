// Tests a server that restarts with fewer scheduling workers than its row in the servers table
// says.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/server.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

// A single server, which can restart with another number of workers.
struct Machine {
    std::uint32_t schedulers{};
    Cluster cluster{{1, [this](Config& config) {
                         schema::ServerInfo self = *config.self;
                         self.set_schedulers(schedulers);
                         config.self = std::make_shared<const schema::ServerInfo>(self);
                         config.bootstrap = {config.self};
                         config.control.nodes_per_lane = 1;
                     }}};

    void restart_with(std::uint32_t count) {
        schedulers = count;
        cluster.restart(0);
    }
};

constexpr std::uint8_t nodes = 8;
constexpr int jobs = 12;

std::string numbered_job(int job) { return "job-" + std::to_string(job); }

// Registers enough nodes for many lanes, and leaves evaluations unplanned.
void leave_much_to_do(Cluster& cluster) {
    cluster.run_for(5s);
    ASSERT_TRUE(cluster.server(0).leads());
    for (std::uint8_t node = 1; node <= nodes; ++node) {
        cluster.call(0, register_node(node, 4000));
        cluster.call(0, node_status(node, "ready"));
    }
    cluster.stall_workers(0);
    for (int job = 0; job < jobs; ++job)
        cluster.call(0, register_job(service_job(numbered_job(job), 2)));
    cluster.run_for(100ms);
}

std::size_t placed(Cluster& cluster) {
    std::size_t count = 0;
    for (int job = 0; job < jobs; ++job) {
        count += live_allocations(cluster.server(0), numbered_job(job)).size();
    }
    return count;
}

TEST(FewerSchedulers, a_leader_asks_only_the_workers_that_it_has_now) {
    for (const std::uint32_t left : {0U, 1U, 2U}) {
        SCOPED_TRACE(left);
        Machine machine{4};
        leave_much_to_do(machine.cluster);
        ASSERT_EQ(machine.cluster.workers_asked(0), (std::set<std::uint32_t>{0, 1, 2, 3}));
        machine.restart_with(left);
        machine.cluster.run_for(10s);
        EXPECT_EQ(placed(machine.cluster), 2U * jobs);
        for (const std::uint32_t worker : machine.cluster.workers_asked(0))
            EXPECT_LT(worker, std::max(1U, left)) << "there is no such worker";
    }
}

TEST(FewerSchedulers, more_workers_than_before_are_used_at_once) {
    Machine machine{1};
    leave_much_to_do(machine.cluster);
    ASSERT_EQ(machine.cluster.workers_asked(0), (std::set<std::uint32_t>{0}));
    machine.restart_with(3);
    machine.cluster.run_for(10s);
    EXPECT_EQ(placed(machine.cluster), 2U * jobs);
    EXPECT_EQ(machine.cluster.workers_asked(0), (std::set<std::uint32_t>{0, 1, 2}));
}

// The leader may read the worker count from an outdated row.
TEST(FewerSchedulers, a_follower_plans_with_no_worker_that_it_does_not_have) {
    for (const std::uint32_t schedulers : {0U, 2U}) {
        Machine machine{schedulers};
        machine.cluster.run_for(5s);
        const raft::Term term = machine.cluster.server(0).raft().term();
        const auto evaluation = std::make_shared<const schema::Evaluation>();
        for (const std::uint32_t worker : {schedulers, schedulers + 1, ~0U}) {
            machine.cluster.deliver(1, 0, PlanRequest{term, 1, {}, evaluation, {}, 1, worker, {}});
        }
        machine.cluster.cut_off(1);  // no such server is there to be answered
        machine.cluster.run_for(100ms);
        EXPECT_TRUE(machine.cluster.workers_asked(0).empty());
    }
}

}  // namespace
}  // namespace drover::server
