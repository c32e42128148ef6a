// Tests that disconnected HTTP clients leak no memory in the agent: a second wave of clients must
// grow its memory by at most 10 %.
#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/e2e/harness/test_agent.hpp"
#include "tests/e2e/tasks/crowd.hpp"

namespace drover::agent::cluster {
namespace {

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
    const TestAgent server{server_block() + "limits { http_max_conns_per_client = 0 }\n"};
    server.register_jobs(1);
    const pid_t process = server.pid();
    const std::size_t files = open_files(process);
    const auto round = [&] {
        const std::size_t accepted =
            request_and_disconnect(crowd, server.http(), "/v1/jobs?index=1000000&wait=5m");
        EXPECT_EQ(accepted, crowd.clients);
        EXPECT_TRUE(eventually([&] { return open_files(process) <= files + 10; }))
            << "the connections are closed";
        EXPECT_TRUE(server.api().get("/v1/jobs")) << "what came before is worked off";
        return server.memory_kib("VmRSS");
    };
    const std::size_t before = server.memory_kib("VmRSS");
    const std::size_t first = round();
    const std::size_t second = round();
    std::printf("%zu clients twice: %zu MiB, then %zu MiB, then %zu MiB\n", crowd.clients,
                before >> 10, first >> 10, second >> 10);
    EXPECT_LE(second, first + first / 10);
}

}  // namespace
}  // namespace drover::agent::cluster
