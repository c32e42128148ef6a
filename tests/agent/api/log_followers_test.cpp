// Tests that many clients can follow one log, and that they do not each cost a thread.
#include <gtest/gtest.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <vector>

#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

class Follower {
public:
    Follower(const std::string& address, const std::string& target) {
        const auto colon = address.rfind(':');
        sockaddr_in where{};
        where.sin_family = AF_INET;
        where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        where.sin_port = htons(static_cast<std::uint16_t>(std::stoi(address.substr(colon + 1))));
        EXPECT_EQ(::connect(socket_, reinterpret_cast<const sockaddr*>(&where), sizeof where), 0);
        const std::string request = "GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n";
        EXPECT_EQ(::send(socket_, request.data(), request.size(), 0),
                  static_cast<ssize_t>(request.size()));
    }
    ~Follower() { ::close(socket_); }
    Follower(const Follower&) = delete;
    Follower& operator=(const Follower&) = delete;

    bool hears(const std::string& words) {
        char bytes[4096];
        while (!heard_.contains(words)) {
            const ssize_t size = ::recv(socket_, bytes, sizeof bytes, 0);
            if (size <= 0) return false;
            heard_.append(bytes, static_cast<std::size_t>(size));
        }
        return true;
    }

private:
    int socket_ = ::socket(AF_INET, SOCK_STREAM, 0);
    std::string heard_;
};

std::size_t threads() {
    const std::filesystem::directory_iterator tasks{"/proc/self/task"};
    return static_cast<std::size_t>(std::distance(begin(tasks), end(tasks)));
}

TEST(LogFollowers, cost_no_thread_and_miss_nothing) {
    DevAgent agent;
    const std::string job =
        R"({"Job":{"ID":"talk","Name":"talk","Type":"batch","Datacenters":["dc1"],)"
        R"("TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver","Config":{)"
        R"("run_for":"1h","stdout_string":"hello\n","stdout_repeat":100,)"
        R"("stdout_repeat_duration":"100ms"}}]}]}})";
    const std::string allocation = agent.run_allocation(job);
    ASSERT_FALSE(allocation.empty());
    const std::size_t before = threads();
    std::vector<std::unique_ptr<Follower>> followers;
    for (int i = 0; i < 300; ++i) {
        followers.push_back(std::make_unique<Follower>(
            agent.address(), "/v1/client/fs/logs/" + allocation +
                                 "?task=t&type=stdout&follow=true&plain=true&origin=start"));
    }
    for (const auto& follower : followers) EXPECT_TRUE(follower->hears("hello"));
    EXPECT_LT(threads(), before + 20);
}

}  // namespace
}  // namespace drover::agent
