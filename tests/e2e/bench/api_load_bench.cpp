// Measures API load on a server with many allocations: the latency of 2,000 mixed requests per
// second alongside 200 blocking queries, the median commit latency with and without that load (five
// alternating runs), and the memory growth caused by listing all allocations.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <mutex>
#include <thread>

#include "tests/e2e/bench/servers.hpp"
#include "tests/e2e/harness/fleet.hpp"

namespace drover::agent::cluster {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr std::size_t allocations_per_job = 100, watchers = 200, load_clients = 20;
constexpr std::chrono::milliseconds request_interval{10};

// The default encoding is gzip because Nomad's Go client requests it.
std::unique_ptr<io::HttpClient> reader_of(const Machine& server, const char* coding = "gzip") {
    io::HttpClientOptions options;
    options.address = server.url();
    options.headers = {{"Accept-Encoding", coding}};
    return std::move(io::HttpClient::create(options).value());
}

double quantile(std::vector<double> values, std::size_t percent) {
    std::ranges::sort(values);
    return values.empty() ? 0 : values[(values.size() - 1) * percent / 100];
}

std::string job_path(std::size_t number) { return "/v1/job/job-" + std::to_string(number); }

std::string placed_job(const std::string& id, std::size_t count, std::size_t version = 0) {
    return R"({"Job":{"ID":")" + id + R"(","Meta":{"v":")" + std::to_string(version) +
           R"("},"TaskGroups":[{"Name":"g","Count":)" + std::to_string(count) +
           R"(,"EphemeralDisk":{"SizeMB":10},"Tasks":[{"Name":"t","Driver":"mock_driver",
           "LogConfig":{"MaxFiles":1,"MaxFileSizeMB":1},
           "Resources":{"CPU":100,"MemoryMB":128}}]}]}})";
}

struct Measured {
    std::mutex mutex;
    std::vector<double> latencies;
    std::size_t failures = 0;

    void note(const Result<io::HttpResponse>& answer, std::optional<Clock::time_point> due) {
        const auto now = Clock::now();
        const std::lock_guard lock{mutex};
        if (!answer || answer->status != 200) ++failures;
        if (due) latencies.push_back(Milliseconds{now - *due}.count());
    }
};

// Runs a blocking query in a loop. A tenth of the watchers watch jobs that the load clients write,
// so their queries return early.
void watch(const std::stop_token& stop, const Machine& server, const std::string& path,
           Measured& measured) {
    const auto http = reader_of(server);
    for (std::string index = "0"; !stop.stop_requested();) {
        const auto answer = http->request("GET", path + "?wait=2s&index=" + index);
        measured.note(answer, std::nullopt);
        const auto* next_index =
            answer ? io::find_header(answer->headers, "X-Nomad-Index") : nullptr;
        if (next_index == nullptr) return;
        index = *next_index;
    }
}

// Generates open-loop load: latency is measured from each request's scheduled time. One request in
// fifty is a write.
void generate_load(const std::stop_token& stop, const Machine& server, std::size_t own,
                   const std::vector<std::string>& paths, Measured& measured) {
    const auto http = reader_of(server);
    auto due = Clock::now() + std::chrono::microseconds{500} * static_cast<int>(own);
    for (std::size_t sequence = own * 997; !stop.stop_requested();
         ++sequence, due += request_interval) {
        std::this_thread::sleep_until(due);
        measured.note(sequence % 50 == 0
                          ? http->request("PUT", "/v1/jobs",
                                          placed_job("own-" + std::to_string(own), 0, sequence))
                          : http->request("GET", paths[sequence % paths.size()]),
                      due);
    }
}

double median_commit(const Machine& server, std::chrono::seconds time, Measured& measured) {
    const auto http = reader_of(server);
    std::vector<double> commits;
    for (const auto end = Clock::now() + time; Clock::now() < end;) {
        const auto began = Clock::now();
        const auto answer =
            http->request("PUT", "/v1/jobs", placed_job("probe", 0, commits.size()));
        commits.push_back(Milliseconds{Clock::now() - began}.count());
        measured.note(answer, std::nullopt);
        pause_for(std::chrono::milliseconds{20});
    }
    return quantile(commits, 50);
}

// Registers and places the jobs, and returns the paths that the load clients read. Returns an empty
// list if a job is not placed in time.
std::vector<std::string> fill(const Machine& server, std::size_t jobs) {
    Api api = server.api();
    const auto write = [&](const std::string& id, std::size_t count) {
        return api.register_job(schema::parse_json(placed_job(id, count)).value()).fate ==
               Written::Fate::done;
    };
    std::vector<std::string> paths;
    for (std::size_t i = 0; i < load_clients; ++i) (void)write("own-" + std::to_string(i), 0);
    for (std::size_t i = 0; i < jobs; ++i) {
        Json placed;
        const auto is_placed = [&] {
            placed = api.get(job_path(i) + "/allocations").value_or(Json{});
            return items(placed).size() == allocations_per_job;
        };
        if (!write("job-" + std::to_string(i), allocations_per_job) || !eventually(is_placed))
            return {};
        const std::string id = text(items(placed).front(), {"ID"});
        paths.insert(paths.end(),
                     {job_path(i), job_path(i) + "/summary", job_path(i) + "/evaluations",
                      job_path(i) + "/deployment", "/v1/allocation/" + id,
                      "/v1/node/" + text(items(placed).front(), {"NodeID"}),
                      i % 10 == 0 ? job_path(i) + "/allocations"
                                  : "/v1/allocations?per_page=20&next_token=" + id});
    }
    return paths;
}

void measure_list(benchmark::State& state, const Machine& server) {
    const auto resident_mib = [&] {
        return static_cast<double>(server.memory_kib("VmRSS")) / 1024;
    };
    const double before = resident_mib();
    double most = before, bytes = 0;
    const auto answer = reader_of(server, "identity")
                            ->stream("GET", "/v1/allocations", "", [&](std::string_view chunk) {
                                bytes += static_cast<double>(chunk.size());
                                most = std::max(most, resident_mib());
                                return true;
                            });
    if (!answer || answer->status != 200) return state.SkipWithError("the list failed");
    state.counters["list_MiB"] = bytes / (1 << 20);
    state.counters["list_memory_MiB"] = most - before;
}

void api_load(benchmark::State& state) {
    const auto jobs = static_cast<std::size_t>(state.range(0)) / allocations_per_job;
    const std::chrono::seconds time{state.range(1)};
    raise_open_files_limit();
    // These settings close the server block and open a limits block, which the harness then closes.
    Servers servers{1, "}\nlimits {\nhttp_max_conns_per_client = 0\n"};
    if (!servers.leader()) return state.SkipWithError("no server leads");
    const Machine& server = servers[0];
    const Fleet fleet{servers[0].rpc(), jobs / 2 + 1, Fleet::Duty::heartbeats};
    if (!fleet.wait_until_ready()) return state.SkipWithError("the nodes were not ready in time");
    const std::vector<std::string> paths = fill(server, jobs);
    if (paths.empty()) return state.SkipWithError("the allocations were not placed in time");
    measure_list(state, server);
    Measured measured;
    std::vector<double> alone, loaded;
    for (auto _ : state) {
        alone.push_back(median_commit(server, time, measured));
        std::vector<std::jthread> load;
        for (std::size_t i = 0; i < watchers; ++i) {
            load.emplace_back(watch, std::cref(server),
                              i < load_clients ? "/v1/job/own-" + std::to_string(i)
                                               : job_path(i % jobs) + "/allocations",
                              std::ref(measured));
        }
        pause_for(std::chrono::seconds{1});
        for (std::size_t i = 0; i < load_clients; ++i)
            load.emplace_back(generate_load, std::cref(server), i, std::cref(paths),
                              std::ref(measured));
        loaded.push_back(median_commit(server, time, measured));
        for (std::jthread& thread : load) thread.request_stop();
    }
    if (measured.failures != 0) return state.SkipWithError("some requests failed");
    state.counters["requests/s"] = static_cast<double>(measured.latencies.size()) /
                                   static_cast<double>(time.count() * std::ssize(loaded));
    state.counters["p99_ms"] = quantile(measured.latencies, 99);
    state.counters["commit_alone_ms"] = quantile(alone, 50);
    state.counters["commit_loaded_ms"] = quantile(loaded, 50);
}

// Arguments: the number of allocations, and the duration of each run in seconds.
BENCHMARK(api_load)->Args({1000, 1})->Args({100'000, 5})->Iterations(5)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
