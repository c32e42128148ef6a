// Tests that disconnected HTTP clients leak no memory in the agent: a second wave of clients must
// grow its memory by at most 10 %.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "tests/e2e/harness/lone_server.hpp"
#include "tests/e2e/tasks/crowd.hpp"

namespace drover::agent::cluster {
namespace {

pid_t process_of(const Machine& machine) {
    for (const auto& entry : std::filesystem::directory_iterator{"/proc"}) {
        const std::string name = entry.path().filename();
        if (name.find_first_not_of("0123456789") != std::string::npos) continue;
        const std::string command = content_of(entry.path() / "cmdline");
        if (command.find("agent") != std::string::npos &&
            command.find(machine.directory().string()) != std::string::npos) {
            return std::stoi(name);
        }
    }
    return -1;
}

std::size_t resident_kib(pid_t process) {
    std::ifstream status{"/proc/" + std::to_string(process) + "/status"};
    for (std::string word; status >> word;) {
        if (word != "VmRSS:") continue;
        std::size_t kib = 0;
        status >> kib;
        return kib;
    }
    return 0;
}

std::size_t open_files(pid_t process) {
    const std::filesystem::path folder = "/proc/" + std::to_string(process) + "/fd";
    return static_cast<std::size_t>(std::distance(std::filesystem::directory_iterator{folder}, {}));
}

TEST(HangUp, a_second_wave_of_disconnecting_clients_does_not_grow_memory) {
    const Crowd crowd = default_crowd();
    // Make the allocator return freed memory at once, so that the resident size shows it.
    ::setenv("MALLOC_CONF", "dirty_decay_ms:0", 1);
    // Disable the per-client limit, because each batch of clients comes from one address other than
    // 127.0.0.1.
    LoneServer server{"", [](const Machine& machine) {
                          std::ofstream{machine.directory() / "agent.hcl", std::ios::app}
                              << "limits {\n  http_max_conns_per_client = 0\n}\n";
                      }};
    server.register_jobs(1);
    const pid_t process = process_of(server.machine());
    ASSERT_GT(process, 0);
    const std::size_t files = open_files(process);
    const auto round = [&] {
        const std::size_t accepted = request_and_disconnect(crowd, server.machine().http(),
                                                            "/v1/jobs?index=1000000&wait=5m");
        EXPECT_EQ(accepted, crowd.clients);
        EXPECT_TRUE(eventually([&] { return open_files(process) <= files + 10; }))
            << "the connections are closed";
        EXPECT_TRUE(server.machine().api().get("/v1/jobs")) << "what came before is worked off";
        return resident_kib(process);
    };
    const std::size_t before = resident_kib(process);
    const std::size_t first = round();
    const std::size_t second = round();
    std::printf("%zu clients twice: %zu MiB, then %zu MiB, then %zu MiB\n", crowd.clients,
                before >> 10, first >> 10, second >> 10);
    EXPECT_LE(second, first + first / 10);
}

}  // namespace
}  // namespace drover::agent::cluster
