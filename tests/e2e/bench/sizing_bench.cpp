// Measures what a leader needs for a number of nodes and allocations: its memory while they run,
// and its peak memory and disk usage once a new version of every job has replaced them all.
// `fleet_failures` takes three servers through the death of the leader and of a third of the nodes.
#include <benchmark/benchmark.h>

#include "tests/e2e/bench/fleet_jobs.hpp"
#include "tests/e2e/bench/servers.hpp"
#include "tests/e2e/harness/fleet.hpp"

namespace drover::agent::cluster {
namespace {

constexpr std::size_t allocations_of_a_job = 100;
constexpr double mib = 1 << 20;

double memory_mib(const Machine& server, const std::string& field) {
    return static_cast<double>(server.memory_kib(field)) / 1024;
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
        const Fleet fleet{servers[0].rpc(), static_cast<std::size_t>(state.range(0)),
                          Fleet::Duty::allocations};
        if (!fleet.wait_until_ready() || !run_version(servers[0], fleet, jobs, 0))
            return state.SkipWithError("the first version did not run in time");
        state.counters["running_MiB"] = memory_mib(servers[0], "VmRSS");
        if (!run_version(servers[0], fleet, jobs, 1))
            return state.SkipWithError("the second version did not run in time");
        state.counters["peak_MiB"] = memory_mib(servers[0], "VmHWM");
        state.counters["disk_MiB"] = size_mib(servers.raft_directory(0).parent_path());
    }
}

// Arguments: the numbers of nodes and of allocations.
BENCHMARK(sizing)
    ->Args({50, 1000})
    ->Args({500, 10'000})
    ->Args({5000, 10'000})
    ->Args({5000, 100'000})
    ->Args({10'000, 200'000})
    ->Iterations(1)
    ->Unit(benchmark::kSecond);

// Returns the seconds that it has waited, or nothing after two of the longest heartbeat intervals.
std::optional<double> seconds_until(const std::function<bool()>& holds) {
    const auto began = Clock::now();
    while (!holds()) {
        if (Clock::now() - began > std::chrono::minutes{14}) return std::nullopt;
        pause_for(std::chrono::milliseconds{100});
    }
    return std::chrono::duration<double>{Clock::now() - began}.count();
}

// A node's row changes if it is marked down, also when it is ready again by now.
double nodes_changed_since(const Machine& server, std::uint64_t index) {
    const Json nodes = server.api().get("/v1/nodes").value();
    return static_cast<double>(std::ranges::count_if(
        items(nodes), [index](const Json& node) { return number(node, {"ModifyIndex"}) > index; }));
}

std::size_t allocations_that_are(const Machine& server, std::string_view status) {
    const Json jobs = server.get("/v1/jobs");
    std::size_t count = 0;
    for (const Json& job : items(jobs))
        count += number(job, {"JobSummary", "Summary", "g", status});
    return count;
}

const Machine* kill_leader(benchmark::State& state, Servers& servers, Fleet& fleet) {
    const std::size_t leader = servers.leader().value();
    const Machine& survivor = servers[(leader + 1) % servers.size()];
    const std::uint64_t index = survivor.api().register_job(job("before", 0)).job_modify_index;
    state.counters["running_MiB"] = memory_mib(servers[leader], "VmRSS");
    servers[leader].kill();
    fleet.count_heartbeats();
    const auto gap = seconds_until(
        [&] { return survivor.api().register_job(job("after", 0)).fate == Written::Fate::done; });
    if (!gap ||
        !seconds_until([&] { return std::cmp_equal(fleet.seen().heartbeats, state.range(0)); }))
        return nullptr;
    state.counters["write_gap_s"] = *gap;
    state.counters["living_marked_down"] = nodes_changed_since(survivor, index);
    const bool leads = text(survivor.api().get("/v1/status/leader").value(), {}) == survivor.rpc();
    return leads ? &survivor : &servers[(leader + 2) % servers.size()];
}

bool lose_third(benchmark::State& state, const Machine& leader, Fleet& fleet) {
    const auto lost = static_cast<std::size_t>(state.range(0)) / 3;
    const double cpu_before = leader.cpu_seconds();
    fleet.lose(lost);
    const auto noticed = seconds_until([&] {
        pause_for(std::chrono::seconds{1});
        return items(leader.get("/v1/nodes?filter=Status%3D%3Ddown")).size() == lost;
    });
    const auto replaced = seconds_until([&] {
        const auto waiting = leader.api().get("/v1/evaluations?status=pending&per_page=1");
        return waiting && items(*waiting).empty() &&
               std::cmp_equal(allocations_that_are(leader, "Running"), state.range(1));
    });
    state.counters["all_down_s"] = noticed.value_or(0);
    state.counters["then_replaced_s"] = replaced.value_or(0);
    state.counters["lost_allocations"] = static_cast<double>(allocations_that_are(leader, "Lost"));
    state.counters["leader_cpu_s"] = leader.cpu_seconds() - cpu_before;
    state.counters["peak_MiB"] = memory_mib(leader, "VmHWM");
    return noticed && replaced;
}

void fleet_failures(benchmark::State& state) {
    raise_open_files_limit();
    while (state.KeepRunning()) {
        Servers servers{3, "max_heartbeats_per_second = " + std::to_string(50 * state.range(2)) +
                               "\nfailover_heartbeat_ttl = \"" +
                               std::to_string(300 / state.range(2)) + "s\"\n"};
        if (!servers.leader()) return state.SkipWithError("no server leads");
        Fleet fleet{{servers[0].rpc(), servers[1].rpc(), servers[2].rpc()},
                    static_cast<std::size_t>(state.range(0)),
                    Fleet::Duty::allocations};
        const auto jobs = static_cast<std::size_t>(state.range(1)) / allocations_of_a_job;
        if (!fleet.wait_until_ready() || !run_version(servers[0], fleet, jobs, 0))
            return state.SkipWithError("the jobs did not run in time");
        const Machine* const leader = kill_leader(state, servers, fleet);
        if (leader == nullptr) return state.SkipWithError("the nodes did not reach a new leader");
        if (state.counters["living_marked_down"] > 0)
            return state.SkipWithError("the new leader marked living nodes as down");
        if (!lose_third(state, *leader, fleet))
            return state.SkipWithError("the lost allocations were not replaced");
    }
}

// Arguments: the numbers of nodes and of allocations, and how many times faster than by default the
// nodes send their heartbeats.
BENCHMARK(fleet_failures)
    ->Args({1000, 20'000, 1})
    ->Args({10'000, 200'000, 10})
    ->Args({10'000, 200'000, 1})
    ->Iterations(1)
    ->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
