#include "tests/e2e/harness/site.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstring>

#include "tests/e2e/harness/process.hpp"
#include "tests/e2e/harness/tools.hpp"

namespace drover::agent::hosts {
namespace {

using cluster::content_of;
using std::chrono::milliseconds;

constexpr std::uint16_t port = 4000;
constexpr int delivery_timeout_ms = 30000;
constexpr int silence_ms = 300;  // how long to wait for a packet that must not arrive

// A UDP socket on a simulated host, or in the test process's namespace if `host` is null.
class UdpSocket {
public:
    explicit UdpSocket(const Host* host = nullptr) : socket_{open_on(host)} {
        const int off = 0;
        ::setsockopt(socket_.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
        const sockaddr_in6 any = at("::");
        EXPECT_EQ(::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&any), sizeof any), 0)
            << std::strerror(errno);
    }
    void send(const std::string& address) const {
        const bool is_ipv4 = !address.contains(':');
        const sockaddr_in6 to = at(is_ipv4 ? "::ffff:" + address : address);
        (void)::sendto(socket_.get(), "letter", 6, 0, reinterpret_cast<const sockaddr*>(&to),
                       sizeof to);
    }
    [[nodiscard]] bool receives(int timeout_ms) const {
        pollfd waiting{socket_.get(), POLLIN, 0};
        char letter[16];
        return ::poll(&waiting, 1, timeout_ms) == 1 &&
               ::recv(socket_.get(), letter, sizeof letter, 0) == 6;
    }

private:
    static int open_on(const Host* host) {
        if (host == nullptr) return ::socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        const NetworkNamespaceScope scope{host->first_process()};
        return ::socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }
    static sockaddr_in6 at(const std::string& address) {
        sockaddr_in6 result{};
        result.sin6_family = AF_INET6;
        result.sin6_port = htons(port);
        EXPECT_EQ(::inet_pton(AF_INET6, address.c_str(), &result.sin6_addr), 1) << address;
        return result;
    }

    UniqueFd socket_;
};

class Hosts : public testing::Test {
protected:
    void SetUp() override {
        if (const std::string why = Site::refusal(); !why.empty()) GTEST_SKIP() << why;
        site_ = std::make_unique<Site>();
    }
    std::unique_ptr<Site> site_;
};

TEST_F(Hosts, are_reachable_over_ipv4_and_ipv6) {
    const Host& one = site_->add("one", {Family::both, true});
    const Host& other = site_->add("other", {Family::both, false});
    const UdpSocket on_one{&one}, on_other{&other}, here;
    ASSERT_EQ(one.addresses().size(), 2U);
    for (const std::size_t family : {0U, 1U}) {
        on_one.send(other.addresses()[family]);
        EXPECT_TRUE(on_other.receives(delivery_timeout_ms)) << other.addresses()[family];
        here.send(one.addresses()[family]);
        EXPECT_TRUE(on_one.receives(delivery_timeout_ms)) << one.addresses()[family];
    }
}

TEST_F(Hosts, have_only_the_configured_address_families_and_routes) {
    const Host& old = site_->add("old", {Family::ipv4, true});
    const Host& young = site_->add("young", {Family::ipv6, false});
    EXPECT_EQ(old.endpoint(80), old.address() + ":80");
    EXPECT_EQ(young.endpoint(80), "[" + young.address() + "]:80");
    const auto routes = [](const Host& host) {
        return content_of(host.first_process().host_path("/proc/1/net/route"));
    };
    EXPECT_TRUE(routes(old).contains("eth0\t00000000\t")) << routes(old);
    EXPECT_FALSE(routes(young).contains("eth0")) << routes(young);
    EXPECT_TRUE(std::filesystem::exists(old.first_process().host_path("/sys/class/net/eth0")));
}

TEST_F(Hosts, drop_packets_during_a_partition_until_it_is_healed) {
    const Host& one = site_->add("one");
    const Host& other = site_->add("other");
    const UdpSocket on_one{&one}, on_other{&other}, here;
    site_->cut(one, other);
    on_one.send(other.address());
    on_other.send(one.address());
    here.send(one.address());
    EXPECT_TRUE(on_one.receives(delivery_timeout_ms)) << "this program was cut off too";
    EXPECT_FALSE(on_one.receives(silence_ms));
    EXPECT_FALSE(on_other.receives(silence_ms));
    site_->heal();
    on_one.send(other.address());
    EXPECT_TRUE(on_other.receives(delivery_timeout_ms));
}

TEST_F(Hosts, lose_packets_in_one_direction_only) {
    const Host& one = site_->add("one");
    const Host& other = site_->add("other");
    const UdpSocket on_one{&one}, on_other{&other};
    site_->lose(one, other, 100);
    on_other.send(one.address());
    EXPECT_TRUE(on_one.receives(delivery_timeout_ms));
    on_one.send(other.address());
    EXPECT_FALSE(on_other.receives(silence_ms));
}

TEST_F(Hosts, have_the_configured_latency) {
    Host& one = site_->add("one");
    Host& other = site_->add("other");
    const UdpSocket on_one{&one}, on_other{&other};
    const auto travel = [&] {
        const auto sent = std::chrono::steady_clock::now();
        on_one.send(other.address());
        EXPECT_TRUE(on_other.receives(delivery_timeout_ms));
        return std::chrono::steady_clock::now() - sent;
    };
    one.delay(milliseconds{60});
    other.delay(milliseconds{40});
    EXPECT_GE(travel(), milliseconds{100});
    EXPECT_GE(travel(), milliseconds{100});
    one.delay(milliseconds{0});
    other.delay(milliseconds{0});
    (void)travel();
}

TEST_F(Hosts, get_new_addresses_that_the_others_know_by_name) {
    Host& one = site_->add("one", {Family::both, true});
    const Host& other = site_->add("other", {Family::both, true});
    const UdpSocket on_one{&one}, on_other{&other};
    const auto before = one.addresses();
    on_other.send(one.address());
    EXPECT_TRUE(on_one.receives(delivery_timeout_ms));
    one.move();
    for (const std::size_t family : {0U, 1U}) {
        EXPECT_NE(one.addresses()[family], before[family]);
        on_other.send(before[family]);
        EXPECT_FALSE(on_one.receives(silence_ms));
        on_other.send(one.addresses()[family]);
        EXPECT_TRUE(on_one.receives(delivery_timeout_ms)) << one.addresses()[family];
        const std::string names = content_of(other.first_process().host_path("/etc/hosts"));
        EXPECT_TRUE(names.contains(one.addresses()[family] + " one\n")) << names;
        EXPECT_FALSE(names.contains(before[family] + " ")) << names;
    }
}

TEST_F(Hosts, are_destroyed_when_the_test_process_is_killed) {
    int ends[2];
    ASSERT_EQ(::pipe(ends), 0);
    const pid_t program = ::fork();
    if (program == 0) {
        // The process on the host keeps the pipe open, so end of file shows that it has died.
        const Host& host = site_->add("doomed");
        const PidNamespaceScope pid_scope{&host.first_process()};
        if (::fork() == 0) {
            (void)!::write(ends[1], "runs", 4);
            while (true) ::pause();
        }
        while (true) ::pause();
    }
    ::close(ends[1]);
    char word[8];
    ASSERT_EQ(::read(ends[0], word, sizeof word), 4);
    ::kill(program, SIGKILL);
    ::waitpid(program, nullptr, 0);
    EXPECT_EQ(::read(ends[0], word, sizeof word), 0);
    ::close(ends[0]);
}

}  // namespace
}  // namespace drover::agent::hosts
