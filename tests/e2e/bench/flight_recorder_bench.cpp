// The commits per second of servers that record, as a share of those of servers that do not. The
// two clusters take short turns, and the median of the turns' ratios is reported. The limit is 0.9.
#include <benchmark/benchmark.h>

#include <algorithm>

#include "io/recording/sealing.hpp"
#include "tests/e2e/bench/servers.hpp"
#include "tests/e2e/harness/writers.hpp"

namespace drover::agent::cluster {
namespace {

void flight_recorder(benchmark::State& state) {
    const auto members = static_cast<std::size_t>(state.range(0));
    const auto clients = static_cast<std::size_t>(state.range(1));
    Servers plain{members}, recorded{members};
    for (std::size_t i = 0; recorded.leader() && i < members; ++i) {
        if (recorded[i].stop() != 0) return state.SkipWithError("a server does not stop");
        recorded[i].record_flights(io::recording::generate_key_pair().public_pem);
        recorded[i].start();
    }
    const auto plain_leader = plain.leader(), recorded_leader = recorded.leader();
    if (!plain_leader || !recorded_leader) return state.SkipWithError("no server leads");
    const auto rate = [&](const std::string& address) {
        return Writers{address, clients}.write_for(std::chrono::seconds{1}).per_second();
    };
    std::vector<double> ratios;
    for (auto _ : state) {
        const double without = rate(plain[*plain_leader].rpc());
        ratios.push_back(rate(recorded[*recorded_leader].rpc()) / without);
        state.counters["plain_per_second"] = without;
    }
    std::ranges::sort(ratios);
    state.counters["ratio"] = ratios[ratios.size() / 2];
}
BENCHMARK(flight_recorder)
    ->ArgNames({"members", "clients"})
    ->ArgsProduct({{1, 3}, {1, 16, 256}})
    ->Iterations(9)
    ->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
