// A cluster of 5,000 nodes and 50,000 allocations loses one of its three datacenters. The limits
// for the `sim what-if` process are 90 s and 2 GB.
#include <benchmark/benchmark.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/sim/import/snapshots.hpp"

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

}  // namespace
}  // namespace drover::sim
