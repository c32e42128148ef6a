// Measures how quickly a scaled job appears in a proxy's template, and the CPU cost of idle
// templates.
#include <benchmark/benchmark.h>

#include <algorithm>

#include "tests/e2e/harness/shop.hpp"

namespace drover::agent::cluster {
namespace {

void scaling_reaches_the_proxy(benchmark::State& state) {
    for (auto _ : state) {
        const TwoAgents agents{false};
        Shop shop{agents, 2};
        double up = 0, down = 0;
        for (int round = 0; round < 5; ++round) {
            up = std::max(up, shop.scale(5).count());
            down = std::max(down, shop.scale(2).count());
        }
        state.SetIterationTime(std::max(up, down));
        state.counters["slowest_up_s"] = up;
        state.counters["slowest_down_s"] = down;
        state.counters["served"] = static_cast<double>(shop.served());
        state.counters["lost"] = static_cast<double>(shop.lost());
    }
}
BENCHMARK(scaling_reaches_the_proxy)->Iterations(1)->UseManualTime()->Unit(benchmark::kSecond);

// The job uses the mock driver, which starts no processes, so one machine can run thousands of
// tasks.
std::string watchers_job(int count, bool are_distinct) {
    const std::string own = are_distinct ? "(env `NOMAD_ALLOC_INDEX`)" : "0";
    return "job \"watchers\" {\n update {\n max_parallel = 0\n }\n group \"g\" {\n count = " +
           std::to_string(count) +
           "\n task \"t\" {\n driver = \"mock_driver\"\n config {\n run_for = \"1h\"\n }\n"
           " resources {\n cpu = 1\n memory = 10\n }\n"
           " template {\n destination = \"local/a\"\n change_mode = \"noop\"\n data = \""
           "{{ (nomadVar (print `v/` " +
           own + ")).k }}{{ nomadService (print `s-` " + own + ") }}\"\n }\n }\n }\n}\n";
}

// Arguments: the number of tasks, whether each task watches its own variable and service, and the
// delay in seconds before the measured minute. After 150 seconds, blocking queries begin to time
// out and are sent again.
void quiet_minute(benchmark::State& state) {
    const int count = static_cast<int>(state.range(0));
    const bool are_distinct = state.range(1) != 0;
    for (auto _ : state) {
        TwoAgents agents{false, "gc_max_allocs = 100000"};
        for (int i = 0; i < (are_distinct ? count : 1); ++i)
            agents.set_variable("v/" + std::to_string(i), "k", "old");
        agents.run(watchers_job(count, are_distinct));
        const auto began = Clock::now();
        while (agents.running("watchers") != static_cast<std::size_t>(count)) {
            if (Clock::now() > began + 5 * patience) return state.SkipWithError("not all run");
            pause_for(std::chrono::seconds{1});
        }
        state.counters["start_s"] = std::chrono::duration<double>{Clock::now() - began}.count();
        pause_for(std::chrono::seconds{state.range(2)});
        const double server = agents.server().cpu_seconds();
        const double node = agents.node().cpu_seconds();
        pause_for(std::chrono::minutes{1});
        const double of_server = agents.server().cpu_seconds() - server;
        const double of_node = agents.node().cpu_seconds() - node;
        state.SetIterationTime(of_server + of_node);
        state.counters["server_percent"] = of_server / 0.6;
        state.counters["node_percent"] = of_node / 0.6;

        // Change a variable to confirm that the templates were idle but still watching.
        Json::Array changed = agents.server().allocations("watchers");
        std::erase_if(changed, [&](const Json& one) {
            return are_distinct && !text(one, {"Name"}).ends_with("[0]");
        });
        const auto written = Clock::now();
        agents.set_variable("v/0", "k", "new");
        for (const Json& one : changed) {
            if (!eventually([&] { return agents.file(one, "local/a") == "new[]"; }))
                return state.SkipWithError("a template has not followed");
        }
        state.counters["change_s"] = std::chrono::duration<double>{Clock::now() - written}.count();
    }
}
BENCHMARK(quiet_minute)
    ->Args({2000, 0, 15})
    ->Args({2000, 1, 165})
    ->Iterations(1)
    ->UseManualTime()
    ->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
