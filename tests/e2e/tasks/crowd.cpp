#include "tests/e2e/tasks/crowd.hpp"

#include <arpa/inet.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "tests/e2e/harness/process.hpp"

namespace drover::agent::cluster {
namespace {

constexpr std::size_t body_bytes = std::size_t{1} << 20;

class Client {
public:
    // Each batch of clients uses its own source address, because the ports of closed connections
    // stay in TIME_WAIT.
    Client(std::uint16_t port, std::uint32_t from) : socket_{::socket(AF_INET, SOCK_STREAM, 0)} {
        sockaddr_in here{};
        here.sin_family = AF_INET;
        here.sin_addr.s_addr = htonl(from);
        const int on = 1;
        ::setsockopt(socket_, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof on);
        sockaddr_in there{};
        there.sin_family = AF_INET;
        there.sin_port = htons(port);
        there.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        connected_ =
            ::bind(socket_, reinterpret_cast<const sockaddr*>(&here), sizeof here) == 0 &&
            ::connect(socket_, reinterpret_cast<const sockaddr*>(&there), sizeof there) == 0;
    }
    Client(Client&& other) noexcept
        : socket_{std::exchange(other.socket_, -1)}, connected_{other.connected_} {}
    Client& operator=(Client&&) = delete;
    ~Client() {
        if (socket_ >= 0) ::close(socket_);
    }
    void send(const std::string& bytes) {
        for (std::size_t sent = 0; connected_ && sent < bytes.size();) {
            const ssize_t count =
                ::send(socket_, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
            if (count > 0) sent += static_cast<std::size_t>(count);
            connected_ = count > 0;
        }
    }
    [[nodiscard]] bool arrived() const {
        int waiting = 0;
        return ::ioctl(socket_, SIOCOUTQ, &waiting) != 0 || waiting == 0;
    }
    [[nodiscard]] bool connected() const { return connected_; }

private:
    int socket_;
    bool connected_{};
};

std::string request(const std::string& target, std::size_t body) {
    return "GET " + target + " HTTP/1.1\r\nHost: here\r\nContent-Length: " + std::to_string(body) +
           "\r\n\r\n" + std::string(body, 'x');
}

void allow_files(std::size_t count) {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = std::max<rlim_t>(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, count));
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace

Crowd default_crowd() {
    const char* const configured = std::getenv("DROVER_HANG_UPS");
    const std::size_t clients =
        configured == nullptr ? 4000 : std::strtoull(configured, nullptr, 10);
    const Crowd crowd{clients, configured == nullptr ? 500 : std::size_t{10'000}, clients / 100};
    allow_files(crowd.at_once + 1000);  // the agent inherits this limit
    return crowd;
}

std::size_t request_and_disconnect(const Crowd& crowd, std::uint16_t port,
                                   const std::string& target) {
    static std::uint32_t address = INADDR_LOOPBACK;
    const std::string plain = request(target, 0);
    const std::string large = request(target, body_bytes);
    const std::size_t every = crowd.with_body == 0 ? 0 : crowd.clients / crowd.with_body;
    std::size_t accepted = 0;
    for (std::size_t done = 0; done < crowd.clients; done += crowd.at_once) {
        ++address;
        std::vector<Client> clients;
        for (std::size_t i = done; i < std::min(done + crowd.at_once, crowd.clients); ++i) {
            Client& client = clients.emplace_back(port, address);
            client.send(every != 0 && i % every == 0 ? large : plain);
            if (client.connected()) ++accepted;
        }
        (void)eventually([&] { return std::ranges::all_of(clients, &Client::arrived); });
    }
    return accepted;
}

}  // namespace drover::agent::cluster
