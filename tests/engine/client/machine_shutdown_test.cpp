// Tests the order in which a shutdown of the machine stops the tasks.
#include "engine/client/handover/machine_shutdown.hpp"

#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

MachineShutdown shutdown_of_a_busy_node() {
    ScriptedHost host;
    JobSpec shop, daemon;
    shop.tasks = {{.name = "web", .kill_signal = "SIGQUIT", .kill_timeout = minutes{5}},
                  {.name = "proxy", .hook = "prestart", .sidecar = true}};
    daemon.id = "daemon";
    daemon.type = "system";
    daemon.tasks = {{.name = "logs"}};
    host.place_and_run(1, daemon);
    host.place_and_run(2, shop);
    return {records::read({host.durable.begin(), host.durable.end()}, id_of(200).raw()).value(),
            seconds{30}};
}

TEST(MachineShutdown, stops_sidecars_after_their_tasks_and_system_jobs_last) {
    MachineShutdown shutdown = shutdown_of_a_busy_node();
    for (const std::string task : {"web", "proxy", "logs"}) {
        const std::vector<StopTask> stops = shutdown.advance({});
        ASSERT_EQ(stops.size(), 1U);
        EXPECT_EQ(stops[0].key.task, task);
        EXPECT_TRUE(shutdown.advance({}).empty());
        shutdown.ended(stops[0].key);
    }
    EXPECT_EQ(shutdown.deadline(), std::nullopt);
    EXPECT_TRUE(shutdown.given_up().empty());
}

TEST(MachineShutdown, gives_up_on_a_task_that_outlasts_its_timeout) {
    MachineShutdown shutdown = shutdown_of_a_busy_node();
    const StopTask first = shutdown.advance({}).at(0);
    EXPECT_EQ(first.signal, "SIGQUIT");
    EXPECT_EQ(first.kill_timeout, seconds{30});
    const Instant end = Instant{} + seconds{30} + MachineShutdown::exit_timeout;
    EXPECT_EQ(shutdown.deadline(), end);
    EXPECT_EQ(shutdown.advance(end).at(0).key.task, "proxy");
    EXPECT_EQ(shutdown.given_up().at(0).task, "web");
}

}  // namespace
}  // namespace drover::client
