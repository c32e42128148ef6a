// Measures the CPU use of a combined server and client agent that runs 10,000 health checks every
// 10 s, half tcp and half http. Kernel time is included. The check targets run in the benchmark's
// process.
#include <benchmark/benchmark.h>

#include <atomic>

#include "io/http/http_server.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

constexpr int check_count = 10'000;
constexpr std::chrono::seconds measured_time{60};

std::string job_with_checks(int allocations, const std::string& port) {
    std::string checks;
    for (int i = 0; i < check_count / allocations; ++i) {
        checks += "check {\n name = \"c" + std::to_string(i) + "\"\n" +
                  (i % 2 == 0 ? "type = \"tcp\"" : "type = \"http\"\n path = \"/\"") +
                  "\n address_mode = \"driver\"\n interval = \"10s\"\n timeout = \"5s\"\n}\n";
    }
    return "job \"checked\" {\n group \"g\" {\n count = " + std::to_string(allocations) +
           "\n update {\n min_healthy_time = \"1s\"\n}\n ephemeral_disk {\n size = 10\n}\n"
           "network {\n port \"http\" {}\n}\n task \"t\" {\n driver = \"mock_driver\"\n"
           "logs {\n disabled = true\n max_files = 1\n max_file_size = 1\n}\n"
           "config {\n run_for = \"1h\"\n driver_ip = \"127.0.0.1\"\n driver_port_map = \"http:" +
           port +
           "\"\n}\n resources {\n cpu = 1\n memory = 10\n}\n"
           "service {\n provider = \"nomad\"\n name = \"checked\"\n port = \"http\"\n" +
           checks + "}\n}\n}\n}\n";
}

void checks_of_allocations(benchmark::State& bench) {
    std::atomic<int> requests{0};
    const auto target = io::HttpServer::start({}, [&](const auto&, const auto& responder) {
                            ++requests;
                            responder.respond({200, {}, "ok"});
                        }).value();
    DevMachine agent{
        "client {\n memory_total_mb = 100000\n cpu_total_compute = 10000\n"
        "disk_total_mb = 100000\n disk_free_mb = 100000\n}\n"};
    const std::string file = agent.write(
        "job.hcl", job_with_checks(static_cast<int>(bench.range(0)), target->address().substr(10)));
    std::string output;
    const auto is_healthy = [&] {
        return text(agent.get("/v1/job/checked/deployment"), {"Status"}) == "successful";
    };
    if (!agent.wait_until_ready() || agent.command({"job", "run", "-detach", file}, output) != 0 ||
        !eventually(is_healthy))
        return bench.SkipWithError(("the checks did not pass: " + output).c_str());
    pause_for(std::chrono::seconds{10});
    while (bench.KeepRunning()) {
        requests = 0;
        const double before = agent.cpu_seconds();
        pause_for(measured_time);
        const double used = agent.cpu_seconds() - before;
        const auto seconds = static_cast<double>(measured_time.count());
        bench.counters["core%"] = 100 * used / seconds;
        bench.counters["http/s"] = requests / seconds;
    }
}

BENCHMARK(checks_of_allocations)->Arg(10)->Arg(1000)->Iterations(1)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace drover::agent::cluster
