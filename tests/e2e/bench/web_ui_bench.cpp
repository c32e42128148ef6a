// Measures the web UI on a large cluster whose allocations are being replaced: the median commit
// latency with and without 50 tabs, a tab's traffic, and then a real browser (tests/ui/speed.ts).
#include <benchmark/benchmark.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <list>
#include <mutex>
#include <thread>

#include "io/http/web_socket_client.hpp"
#include "tests/e2e/bench/fleet_jobs.hpp"
#include "tests/e2e/bench/servers.hpp"
#include "tests/e2e/harness/fleet.hpp"

namespace drover::agent::cluster {
namespace {

constexpr std::size_t job_size = 100, allocations_per_node = 20, open_tabs = 50;
constexpr std::chrono::milliseconds replacement_interval{500};  // between two jobs
constexpr std::chrono::seconds measuring_time{8};

std::string job_name(std::size_t number) { return "job-" + std::to_string(number); }

void replace_allocations(const std::stop_token& stop, const Machine& server, std::size_t jobs) {
    Api api = server.api();
    auto due = Clock::now();
    for (std::size_t i = 0; !stop.stop_requested(); ++i) {
        submit_version(api, job_name(i % jobs), job_size, i + 1);
        std::this_thread::sleep_until(due += replacement_interval);
    }
}

// Subscribes to the views of one page, and counts the bytes that arrive.
class WatchingTab {
public:
    WatchingTab(const Machine& server, const std::string& view) {
        io::HttpClientOptions options;
        options.address = server.url();
        io::WebSocketHandlers handlers;
        handlers.on_message = [this](const std::string& message) {
            const std::lock_guard lock{mutex_};
            bytes_ += message.size();
            if (message.contains(R"("Error":)")) has_failed_ = true;
            socket_->next();
        };
        handlers.on_writable = [] {};
        handlers.on_end = [this](const io::WebSocketEnd&) { has_failed_ = true; };
        const std::lock_guard lock{mutex_};
        client_ = io::WebSocketClient::open(options, "/v1/view/socket", handlers).value().client;
        socket_ = &client_->socket();
        if (!socket_->write(R"({"version":1,"auth_token":""})") ||
            !socket_->write(R"({"Subscribe":1,"Path":"/v1/view/rights"})") ||
            !socket_->write(R"({"Subscribe":2,"Path":"/v1/view/)" + view + "\"}"))
            has_failed_ = true;
        socket_->next();
    }

    std::size_t take_bytes() { return bytes_.exchange(0); }
    [[nodiscard]] bool has_failed() const { return has_failed_; }

private:
    std::mutex mutex_;
    std::atomic<std::size_t> bytes_{0};
    std::atomic<bool> has_failed_{false};
    const io::WebSocket* socket_ = nullptr;
    std::unique_ptr<io::WebSocketClient> client_;
};

// Most tabs have a query of their own, so they share no feed.
std::string view_of_tab(std::size_t tab) {
    const std::string limit = "?limit=" + std::to_string(50 + tab);
    const std::array<std::string, 6> views{"overview",
                                           "node-map",
                                           "jobs" + limit,
                                           "nodes" + limit,
                                           "allocations" + limit,
                                           "job?id=" + job_name(tab % 10)};
    return views.at(tab % views.size());
}

void time_commits(const Machine& server, std::vector<double>& milliseconds) {
    Api api = server.api();
    for (const auto end = Clock::now() + measuring_time; Clock::now() < end;) {
        const auto began = Clock::now();
        submit_version(api, "probe", 0, milliseconds.size());
        milliseconds.push_back(
            std::chrono::duration<double, std::milli>{Clock::now() - began}.count());
        pause_for(std::chrono::milliseconds{20});
    }
    std::ranges::sort(milliseconds);
}

void measure_tabs(benchmark::State& state, const Machine& server) {
    std::vector<double> alone, watched;
    std::size_t most_bytes = 0;
    for (auto _ : state) {
        time_commits(server, alone);
        std::list<WatchingTab> tabs;
        for (std::size_t i = 0; i < open_tabs; ++i) {
            tabs.emplace_back(server, view_of_tab(i));
            pause_for(std::chrono::milliseconds{100});
        }
        for (WatchingTab& tab : tabs) tab.take_bytes();
        time_commits(server, watched);
        for (WatchingTab& tab : tabs) most_bytes = std::max(most_bytes, tab.take_bytes());
        if (std::ranges::any_of(tabs, &WatchingTab::has_failed))
            return state.SkipWithError("a tab got an error");
    }
    state.counters["commit_alone_ms"] = alone[alone.size() / 2];
    state.counters["commit_watched_ms"] = watched[watched.size() / 2];
    state.counters["busiest_tab_B/s"] = static_cast<double>(most_bytes) / measuring_time.count();
}

void web_ui(benchmark::State& state) {
    const auto allocations = static_cast<std::size_t>(state.range(0));
    const std::size_t jobs = allocations / job_size;
    raise_open_files_limit();
    // These settings close the server block and open a limits block, which the harness then closes.
    Servers servers{1, "}\nlimits {\nhttp_max_conns_per_client = 0\n"};
    if (!servers.leader()) return state.SkipWithError("no server leads");
    const Fleet fleet{servers[0].rpc(), allocations / allocations_per_node,
                      Fleet::Duty::allocations};
    if (!fleet.wait_until_ready()) return state.SkipWithError("the nodes were not ready in time");
    Api api = servers[0].api();
    for (std::size_t i = 0; i < jobs; ++i) {
        submit_version(api, job_name(i), job_size, 0);
        const bool ends_batch = i % 100 == 99 || i + 1 == jobs;
        if (ends_batch && !eventually([&] { return fleet.seen().reported >= (i + 1) * job_size; }))
            return state.SkipWithError("the allocations did not run in time");
    }
    const std::jthread replacing{replace_allocations, std::cref(servers[0]), jobs};
    measure_tabs(state, servers[0]);
    Process browser{
        {DROVER_UI_RUNNER, "drover", "speed.ts", servers[0].url(), std::to_string(state.range(1))},
        "/dev/stdout"};
    while (browser.runs()) pause_for(std::chrono::seconds{1});
    if (browser.exit_code() != 0) state.SkipWithError("the browser's measurements failed");
    state.counters["replaced"] = static_cast<double>(fleet.seen().pulled - allocations);
}

// Arguments: the number of allocations, and for how many seconds the browser watches them change.
BENCHMARK(web_ui)->Args({1000, 5})->Args({100'000, 600})->Iterations(3)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
