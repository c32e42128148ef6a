// A cluster of 5,000 nodes and 50,000 allocations loses one of its three datacenters. The limits
// for the `sim what-if` process are 90 s and 2 GB.
#include <benchmark/benchmark.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "sim/tools/what_if/what_if.hpp"
#include "tests/sim/scenario/import/snapshots.hpp"

namespace drover::sim {
namespace {

constexpr const char* large_cluster = R"(
large: true
budget: {wall: 1h}
cluster:
  servers: {count: 3, datacenters: [a, b, c]}
  nodes:
    - {count: 1667, datacenter: a, mem: 12GiB}
    - {count: 1667, datacenter: b, mem: 12GiB}
    - {count: 1666, datacenter: c, mem: 12GiB}
load: [{job: {id: service, copies: 1000, apart: 10ms, at: 10s, count: 50, mem: 1GiB}}]
)";

// A process of its own keeps the memory of the preparation out of the measurement.
rusage usage_of_child(const std::function<void()>& work) {
    const pid_t child = ::fork();
    if (child == 0) {
        work();
        std::_Exit(0);
    }
    rusage usage{};
    ::wait4(child, nullptr, 0, &usage);
    return usage;
}

void what_if_datacenter(benchmark::State& state) {
    const auto programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
    const std::string snapshot = programs / "../large.snapshot", report = programs / "../large.txt";
    usage_of_child([&] {
        std::ofstream{snapshot} << snapshot_at(scenario_with(large_cluster),
                                               std::chrono::seconds{30});
    });
    for (auto _ : state) {
        const rusage usage = usage_of_child([&] {
            if (std::freopen(report.c_str(), "w", stdout) == nullptr) return;
            ::execl((programs / "sim").c_str(), "sim", "what-if", snapshot.c_str(),
                    "--lose-datacenter=a", nullptr);
        });
        state.counters["peak_mib"] = static_cast<double>(usage.ru_maxrss) / 1024;
    }
    std::ifstream lines{report};
    for (std::string line; std::getline(lines, line);) {
        // The other 3,333 nodes hold 12 instances each.
        if (line.starts_with("Result: 10004 instances")) return state.SetLabel(line);
    }
    state.SkipWithError("the report does not name the 10,004 instances that cannot fit");
}
BENCHMARK(what_if_datacenter)->Iterations(1)->UseRealTime()->Unit(benchmark::kSecond);

// Losing each of 200 nodes with 4,000 allocations may take 20 times as long as losing one.
void what_if_each_node(benchmark::State& state) {
    const std::string snapshot = snapshot_at(scenario_with(R"(
large: true
cluster: {nodes: [{count: 200, mem: 32GiB}]}
load: [{job: {id: service, copies: 200, apart: 10ms, at: 5s, count: 20, mem: 1GiB}}]
)"),
                                             std::chrono::seconds{30});
    const auto seconds_for = [&](const Question& question) {
        const auto began = std::chrono::steady_clock::now();
        benchmark::DoNotOptimize(
            run_what_if(prepare_what_if(parse_backup(snapshot).value(), question).value()).value());
        return std::chrono::duration<double>{std::chrono::steady_clock::now() - began}.count();
    };
    for (auto _ : state) {
        const double one = seconds_for({.lost_nodes = {"node-1"}});
        state.counters["one_node_s"] = one;
        state.counters["ratio"] = seconds_for({.survive = "node"}) / one;
    }
}
BENCHMARK(what_if_each_node)->Iterations(1)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::sim
