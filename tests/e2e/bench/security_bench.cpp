// What protection costs: requests a second of a guarded server beside those of an open one. Both
// run all the time and are measured in turn; each figure is the median of ten such pairs.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "tests/e2e/harness/secured_cluster.hpp"

namespace drover::agent::closing {
namespace {

constexpr std::size_t connections = 8;  // each is kept alive
constexpr std::size_t pairs = 10;
constexpr std::chrono::seconds turn{1};

bool ask_once(io::HttpClient& client, std::size_t connection, std::uint64_t number, bool writes) {
    const std::string id = "job-" + std::to_string(connection);
    if (!writes) {
        const auto answer = client.request("GET", "/v1/job/" + id);
        return answer && answer->status == 200;
    }
    const cluster::Json body = cluster::register_job(id, number, 0);
    const cluster::Json unconditional = cluster::Json::Object{{"Job", cluster::at(body, {"Job"})}};
    const auto answer = client.request("POST", "/v1/jobs", schema::print_json(unconditional));
    return answer && answer->status == 200;
}

double rate_of(const GuardedCluster& agents, bool writes) {
    static std::atomic<std::uint64_t> number{1};
    std::atomic<std::uint64_t> done{0};
    // The handshakes come before the turn.
    std::vector<std::unique_ptr<io::HttpClient>> clients(connections);
    for (auto& client : clients) {
        client = agents.connect(0);
        (void)client->request("GET", "/v1/regions");
    }
    const auto until = cluster::Clock::now() + turn;
    std::vector<std::jthread> askers;
    askers.reserve(connections);
    for (std::size_t i = 0; i < connections; ++i) {
        askers.emplace_back([&, i] {
            while (cluster::Clock::now() < until)
                done += ask_once(*clients[i], i, ++number, writes) ? 1U : 0U;
        });
    }
    askers.clear();
    return static_cast<double>(done) / static_cast<double>(turn.count());
}

// It asks with a client token, so that a policy is looked at.
bool prepare(GuardedCluster& agents, const Guards& guards) {
    agents.run(0, guards);
    if (guards.acl) {
        if (!cluster::eventually([&] { return agents.bootstrap(); })) return false;
        (void)agents.ask(
            0, "POST", "/v1/acl/policy/jobs",
            R"({"Name": "jobs", "Rules": "namespace \"default\" { policy = \"write\" }"})");
        const auto made =
            agents.ask(0, "POST", "/v1/acl/token", R"({"Type": "client", "Policies": ["jobs"]})");
        agents.token =
            cluster::text(schema::parse_json(made.body).value_or(cluster::Json{}), {"SecretID"});
    }
    return cluster::eventually([&] { return rate_of(agents, true) > 0; });
}

double median_of(std::vector<double> values) {
    std::ranges::sort(values);
    return (values[values.size() / 2] + values[(values.size() - 1) / 2]) / 2;
}

void cost(benchmark::State& bench, const Guards& guards, bool writes) {
    GuardedCluster open{1, 0};
    GuardedCluster guarded{1, 0};
    if (!prepare(open, {}) || !prepare(guarded, guards))
        return bench.SkipWithError("a server takes no writes");
    std::vector<double> rates;
    std::vector<double> ratios;
    while (bench.KeepRunning()) {
        // Which of them goes first changes from pair to pair.
        const bool open_first = rates.size() % 2 == 0;
        const double first = rate_of(open_first ? open : guarded, writes);
        const double second = rate_of(open_first ? guarded : open, writes);
        rates.push_back(open_first ? first : second);
        ratios.push_back(open_first ? second / first : first / second);
    }
    bench.counters["open/s"] = median_of(rates);
    bench.counters["ratio"] = median_of(ratios);
}

BENCHMARK_CAPTURE(cost, reads_with_acl_and_tls, Guards{.acl = true, .tls = true}, false)
    ->Iterations(pairs);
BENCHMARK_CAPTURE(cost, writes_with_acl_and_tls, Guards{.acl = true, .tls = true}, true)
    ->Iterations(pairs);
BENCHMARK_CAPTURE(cost, writes_with_audit, Guards{.audit = true}, true)->Iterations(pairs);

}  // namespace
}  // namespace drover::agent::closing
