// How much faster than the clock clusters are simulated, with every judge on: one at work, one in
// which everything fails, and one in which nothing happens.
#include <benchmark/benchmark.h>

#include <fstream>
#include <sstream>
#include <string>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"

namespace drover::sim {
namespace {

// Three servers, fifty nodes, one job of fifty allocations, one percent loss.
constexpr const char* fifty_nodes = R"(format: sim/1
name: fifty-nodes
cluster:
  servers: {count: 3}
  nodes:
    - {count: 50, cpu: 4, mem: 8GiB}
world:
  net:
    default: {delay: exp(min=0.2ms; mean=1ms), loss: 1%}
load:
  - job: {id: web, type: service, count: 50, at: 2s}
phases:
  - {name: chaos, for: 120s}
  - {name: liveness, converge: 30s}
)";

std::string file(const std::string& name) {
    std::ifstream in{find_scenario_file(DROVER_SOURCE_DIR "/scenarios/" + name)};
    std::ostringstream text;
    text << in.rdbuf();
    return text.str();
}

// Each run has a seed of its own: worlds differ a lot.
void simulate(benchmark::State& bench, const std::string& text) {
    const auto scenario = read_scenario(text, "bench");
    if (!scenario) return bench.SkipWithError(scenario.error().message.c_str());
    double simulated = 0;
    std::uint64_t seed = 0, events = 0;
    for (auto _ : bench) {
        const RunReport report = run(*scenario, ++seed, nullptr);
        if (!report.as_expected) return bench.SkipWithError(report.message.c_str());
        simulated += std::chrono::duration<double>(report.simulated).count();
        events += report.events;
    }
    using benchmark::Counter;
    bench.counters["simulated_s/s"] = Counter{simulated, Counter::kIsRate};
    bench.counters["events/s"] = Counter{static_cast<double>(events), Counter::kIsRate};
}

void three_servers_fifty_nodes(benchmark::State& bench) { simulate(bench, fifty_nodes); }
BENCHMARK(three_servers_fifty_nodes)->Unit(benchmark::kMillisecond);

void swarm(benchmark::State& bench) { simulate(bench, file("swarm.yaml")); }
BENCHMARK(swarm)->Unit(benchmark::kMillisecond);

void idle_cluster(benchmark::State& bench) {
    simulate(bench, file("nobody-disturbs-an-idle-cluster.yaml"));
}
BENCHMARK(idle_cluster)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace drover::sim
