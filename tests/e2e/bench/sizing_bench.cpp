// Measures what a leader needs for a number of nodes and allocations: its memory while they run,
// and its peak memory and disk usage once a new version of every job has replaced them all.
#include <benchmark/benchmark.h>

#include "tests/e2e/bench/fleet_jobs.hpp"
#include "tests/e2e/harness/fleet.hpp"
#include "tests/e2e/harness/servers.hpp"

namespace drover::agent::cluster {
namespace {

constexpr std::size_t allocations_of_a_job = 100;
constexpr double mib = 1 << 20;

double memory_mib(const Machine& server, const std::string& field) {
    const std::string status = content_of("/proc/" + std::to_string(server.pid()) + "/status");
    return std::stod(status.substr(status.find(field) + field.size())) / 1024;
}

double size_mib(const std::filesystem::path& folder) {
    double bytes = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator{folder}) {
        std::error_code is_no_file;
        const auto size = file.file_size(is_no_file);
        if (!is_no_file) bytes += static_cast<double>(size);
    }
    return bytes / mib;
}

// Submits a hundred jobs at a time, and waits until their allocations run.
bool run_version(const Machine& server, const Fleet& fleet, std::size_t jobs, std::size_t version) {
    Api api = server.api();
    // A replaced allocation is reported too.
    const std::size_t reports_of_a_job = allocations_of_a_job * (version == 0 ? 1 : 2);
    const std::size_t before = fleet.seen().reported;
    for (std::size_t i = 1; i <= jobs; ++i) {
        if (!submit_version(api, "job-" + std::to_string(i), allocations_of_a_job, version))
            return false;
        const std::size_t expected = before + i * reports_of_a_job;
        const bool ends_batch = i % 100 == 0 || i == jobs;
        if (ends_batch && !eventually([&] { return fleet.seen().reported >= expected; }))
            return false;
    }
    pause_for(std::chrono::seconds{3});
    return true;
}

void sizing(benchmark::State& state) {
    const auto jobs = static_cast<std::size_t>(state.range(1)) / allocations_of_a_job;
    raise_open_files_limit();
    while (state.KeepRunning()) {
        Servers servers{1};
        if (!servers.leader()) return state.SkipWithError("no server leads");
        const Fleet fleet{servers.rpc(0), static_cast<std::size_t>(state.range(0)),
                          Fleet::Duty::allocations};
        if (!fleet.wait_until_ready() || !run_version(servers[0], fleet, jobs, 0))
            return state.SkipWithError("the first version did not run in time");
        state.counters["running_MiB"] = memory_mib(servers[0], "VmRSS:");
        if (!run_version(servers[0], fleet, jobs, 1))
            return state.SkipWithError("the second version did not run in time");
        state.counters["peak_MiB"] = memory_mib(servers[0], "VmHWM:");
        state.counters["disk_MiB"] = size_mib(servers.raft_directory(0).parent_path());
    }
}

// Arguments: the numbers of nodes and of allocations.
BENCHMARK(sizing)
    ->Args({50, 1000})
    ->Args({500, 10'000})
    ->Args({5000, 10'000})
    ->Args({5000, 100'000})
    ->Iterations(1)
    ->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
