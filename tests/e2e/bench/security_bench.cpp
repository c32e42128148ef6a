// Measures the cost of ACLs, TLS and audit logging by comparing the request rates of a secured and
// an unsecured server. Both servers stay up and are measured alternately. Each figure is the median
// of ten pairs of runs.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "tests/e2e/harness/secured_cluster.hpp"

namespace drover::agent::closing {
namespace {

constexpr std::size_t connections = 8;  // keep-alive connections
constexpr std::size_t pairs = 10;
constexpr std::chrono::seconds run_time{1};

bool send_once(io::HttpClient& client, std::size_t connection, std::uint64_t number, bool writes) {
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

double rate_of(const cluster::Machine& server, bool writes) {
    static std::atomic<std::uint64_t> number{1};
    std::atomic<std::uint64_t> done{0};
    // Connect first, so that the handshakes are not measured.
    std::vector<std::unique_ptr<io::HttpClient>> clients(connections);
    for (auto& client : clients) {
        client = server.connect();
        (void)client->request("GET", "/v1/regions");
    }
    const auto until = cluster::Clock::now() + run_time;
    std::vector<std::jthread> workers;
    workers.reserve(connections);
    for (std::size_t i = 0; i < connections; ++i) {
        workers.emplace_back([&, i] {
            while (cluster::Clock::now() < until)
                done += send_once(*clients[i], i, ++number, writes) ? 1U : 0U;
        });
    }
    workers.clear();
    return static_cast<double>(done) / static_cast<double>(run_time.count());
}

// With ACLs enabled, the benchmark uses a client token so that every request evaluates a policy.
bool prepare(SecuredCluster& agents, const SecurityOptions& security) {
    agents.run(0, security);
    if (security.acl) {
        if (!cluster::eventually([&] { return agents.try_bootstrap(); })) return false;
        (void)agents[0].send(
            "POST", "/v1/acl/policy/jobs",
            R"({"Name": "jobs", "Rules": "namespace \"default\" { policy = \"write\" }"})");
        agents[0].token = cluster::text(
            agents[0].json("POST", "/v1/acl/token", R"({"Type": "client", "Policies": ["jobs"]})"),
            {"SecretID"});
    }
    return cluster::eventually([&] { return rate_of(agents[0], true) > 0; });
}

double median_of(std::vector<double> values) {
    std::ranges::sort(values);
    return (values[values.size() / 2] + values[(values.size() - 1) / 2]) / 2;
}

void cost(benchmark::State& bench, const SecurityOptions& security, bool writes) {
    SecuredCluster open{1, 0};
    SecuredCluster secured{1, 0};
    if (!prepare(open, {}) || !prepare(secured, security))
        return bench.SkipWithError("a server takes no writes");
    std::vector<double> rates;
    std::vector<double> ratios;
    while (bench.KeepRunning()) {
        // Alternate which server is measured first.
        const bool open_first = rates.size() % 2 == 0;
        const double first = rate_of(open_first ? open[0] : secured[0], writes);
        const double second = rate_of(open_first ? secured[0] : open[0], writes);
        rates.push_back(open_first ? first : second);
        ratios.push_back(open_first ? second / first : first / second);
    }
    bench.counters["open/s"] = median_of(rates);
    bench.counters["ratio"] = median_of(ratios);
}

BENCHMARK_CAPTURE(cost, reads_with_acl_and_tls, SecurityOptions{.acl = true, .tls = true}, false)
    ->Iterations(pairs);
BENCHMARK_CAPTURE(cost, writes_with_acl_and_tls, SecurityOptions{.acl = true, .tls = true}, true)
    ->Iterations(pairs);
BENCHMARK_CAPTURE(cost, writes_with_audit, SecurityOptions{.audit = true}, true)->Iterations(pairs);

}  // namespace
}  // namespace drover::agent::closing
