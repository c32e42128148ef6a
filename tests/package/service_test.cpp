// Tests the agent's systemd notifications, using a socket that stands in for systemd.
#include <gtest/gtest.h>

#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cstddef>
#include <cstring>

#include "io/os/files/posix.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cluster {
namespace {

class NotifySocket {
public:
    // `name` has the format of NOTIFY_SOCKET: a path, or @ followed by an abstract socket name.
    explicit NotifySocket(const std::string& name) : socket_{::socket(AF_UNIX, SOCK_DGRAM, 0)} {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        std::memcpy(address.sun_path, name.data(), name.size());
        if (name.front() == '@') address.sun_path[0] = '\0';
        const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
        if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0)
            throw std::runtime_error{name + ": " + std::strerror(errno)};
        ::setenv("NOTIFY_SOCKET", name.c_str(), 1);
    }
    ~NotifySocket() { ::unsetenv("NOTIFY_SOCKET"); }

    // Returns the first line of the next message.
    [[nodiscard]] std::string next() const {
        constexpr int timeout_ms = 60'000;
        pollfd waited{socket_.get(), POLLIN, 0};
        std::array<char, 4096> buffer{};
        if (::poll(&waited, 1, timeout_ms) != 1) return "nothing";
        const ssize_t count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
        const std::string message{buffer.data(),
                                  static_cast<std::size_t>(std::max<ssize_t>(count, 0))};
        return message.substr(0, message.find('\n'));
    }

private:
    drivers::UniqueFd socket_;
};

class Service : public testing::TestWithParam<bool> {};

TEST_P(Service, notifies_systemd_of_ready_reloading_and_stopping) {
    const io::TemporaryDirectory directory;
    const std::string path = (directory.path() / "notify").string();
    const NotifySocket manager{GetParam() ? "@" + path : path};
    LoneServer server{""};
    ASSERT_EQ(manager.next(), "READY=1");
    EXPECT_TRUE(server.api().get("/v1/agent/self")) << "it is not ready at all";
    server.ask_to_reload();
    EXPECT_EQ(manager.next(), "RELOADING=1");
    EXPECT_EQ(manager.next(), "READY=1");
    server.ask_to_stop();
    EXPECT_EQ(manager.next(), "STOPPING=1");
    EXPECT_EQ(server.wait_for_end(), 0);
}

INSTANTIATE_TEST_SUITE_P(Sockets, Service, testing::Bool(),
                         [](const auto& kind) { return kind.param ? "abstract" : "path"; });

TEST(ServiceAlone, runs_even_if_the_notify_socket_is_missing) {
    ::setenv("NOTIFY_SOCKET", "/nowhere/notify", 1);
    LoneServer server{""};
    ::unsetenv("NOTIFY_SOCKET");
    EXPECT_TRUE(server.await_log("cannot notify the service manager: /nowhere/notify"));
    EXPECT_TRUE(server.await_leader());
}

}  // namespace
}  // namespace drover::agent::cluster
