// Tests that disconnected HTTP clients leak no memory in the agent: a second wave of clients must
// grow its memory by at most 10 %.
#include <gtest/gtest.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "tests/e2e/harness/fleet.hpp"
#include "tests/e2e/harness/raw_connection.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

std::size_t open_files(pid_t process) {
    const std::filesystem::path folder = "/proc/" + std::to_string(process) + "/fd";
    return static_cast<std::size_t>(std::distance(std::filesystem::directory_iterator{folder}, {}));
}

bool has_sent_everything(const RawConnection& client) {
    int waiting = 0;
    return ::ioctl(client.descriptor(), SIOCOUTQ, &waiting) != 0 || waiting == 0;
}

std::string long_blocking_query(std::size_t body_bytes) {
    return "GET /v1/jobs?index=1000000&wait=5m HTTP/1.1\r\nHost: here\r\nContent-Length: " +
           std::to_string(body_bytes) + "\r\n\r\n" + std::string(body_bytes, 'x');
}

// Each client sends a request, and disconnects once that is delivered. One in a hundred has a body.
void request_and_disconnect(std::uint16_t port, std::size_t count, std::size_t at_once) {
    static ConnectionOptions options{.from = INADDR_LOOPBACK};
    const std::string plain = long_blocking_query(0), large = long_blocking_query(1 << 20);
    for (std::size_t done = 0; done < count; done += at_once) {
        ++options.from;  // the ports of the earlier batches stay in TIME_WAIT
        std::vector<RawConnection> clients;
        for (std::size_t i = done; i < std::min(done + at_once, count); ++i)
            ASSERT_TRUE(clients.emplace_back(port, "", options).send(i % 100 == 0 ? large : plain));
        (void)eventually([&] { return std::ranges::all_of(clients, has_sent_everything); });
    }
}

TEST(HangUp, a_second_wave_of_disconnecting_clients_does_not_grow_memory) {
    const char* const configured = std::getenv("DROVER_HANG_UPS");
    const std::size_t clients = configured == nullptr ? 4000 : std::stoul(configured);
    raise_open_files_limit();
    // Make the allocator return freed memory at once, so that the resident size shows it.
    ::setenv("MALLOC_CONF", "dirty_decay_ms:0", 1);
    // Disable the per-client limit, because each batch of clients comes from one address other than
    // 127.0.0.1.
    const TestAgent server{server_block() + "limits { http_max_conns_per_client = 0 }\n"};
    server.register_jobs(1);
    const pid_t process = server.pid();
    const std::size_t files = open_files(process);
    const auto round = [&] {
        request_and_disconnect(server.http(), clients, configured == nullptr ? 500 : 10'000);
        EXPECT_TRUE(eventually([&] { return open_files(process) <= files + 10; }))
            << "the connections are closed";
        EXPECT_TRUE(server.api().get("/v1/jobs")) << "what came before is worked off";
        return server.memory_kib("VmRSS");
    };
    const std::size_t before = server.memory_kib("VmRSS");
    const std::size_t first = round();
    const std::size_t second = round();
    std::printf("%zu clients twice: %zu MiB, then %zu MiB, then %zu MiB\n", clients, before >> 10,
                first >> 10, second >> 10);
    EXPECT_LE(second, first + first / 10);
}

}  // namespace
}  // namespace drover::agent::cluster
