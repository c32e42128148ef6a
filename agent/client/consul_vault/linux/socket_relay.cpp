#include "agent/client/consul_vault/socket_relay.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <array>
#include <list>

#include "agent/client/task_dir/task_socket.hpp"
#include "agent/log/log.hpp"
#include "io/net/address.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent::external {
namespace {

using drivers::UniqueFd;

constexpr std::size_t relayed_connections_max = 256, relay_buffer_bytes = 16384;

UniqueFd dial(const sockaddr& address, socklen_t size) {
    UniqueFd socket{::socket(address.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    constexpr timeval timeout{2, 0};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    return ::connect(socket.get(), &address, size) == 0 ? std::move(socket) : UniqueFd{};
}

// Blocks, which delays only this relay.
UniqueFd dial(const std::string& target) {
    if (constexpr std::string_view scheme = "unix://"; target.starts_with(scheme)) {
        sockaddr_un address{AF_UNIX, {}};
        target.copy(address.sun_path, sizeof address.sun_path - 1, scheme.size());
        return dial(reinterpret_cast<const sockaddr&>(address), sizeof address);
    }
    const auto parts = io::split_address(target);
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    UniqueFd socket;
    if (!parts || ::getaddrinfo(parts->host.c_str(), parts->port.c_str(), &hints, &found) != 0)
        return socket;
    for (const addrinfo* one = found; one != nullptr && !socket.valid(); one = one->ai_next)
        socket = dial(*one->ai_addr, one->ai_addrlen);
    ::freeaddrinfo(found);
    return socket;
}

struct RelayEnd {
    UniqueFd socket;
    std::string unsent{};  // for this socket
    bool has_ended{};      // it sends no more
};

// Returns false if the connection is broken.
bool copy_bytes(RelayEnd& from, RelayEnd& to) {
    if (to.unsent.empty() && !from.has_ended) {
        std::array<char, relay_buffer_bytes> buffer{};
        const ssize_t count = ::recv(from.socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (count < 0) return errno == EAGAIN;
        to.unsent.assign(buffer.data(), static_cast<std::size_t>(count));
        from.has_ended = count == 0;
        if (from.has_ended) ::shutdown(to.socket.get(), SHUT_WR);
    }
    if (to.unsent.empty()) return true;
    const ssize_t count =
        ::send(to.socket.get(), to.unsent.data(), to.unsent.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count < 0) return errno == EAGAIN;
    to.unsent.erase(0, static_cast<std::size_t>(count));
    return true;
}

}  // namespace

class SocketRelay {
public:
    SocketRelay(UniqueFd listener, std::string target)
        : listener_{std::move(listener)}, target_{std::move(target)} {
        listen();
    }
    ~SocketRelay() { strand_.stop(); }
    SocketRelay(const SocketRelay&) = delete;
    SocketRelay& operator=(const SocketRelay&) = delete;

private:
    using Connections = std::list<std::pair<RelayEnd, RelayEnd>>;

    void listen() {
        (void)strand_.watch(listener_.get(), io::Strand::readable,
                            [this](io::Strand::Events) { accept(); });
    }

    void accept() {
        UniqueFd task{::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)};
        if (!task.valid() &&
            errno != EAGAIN) {  // without a free descriptor, the listener stays ready
            strand_.forget(listener_.get());
            (void)strand_.after(std::chrono::seconds{1}, [this] { listen(); });
        }
        if (!task.valid() || connections_.size() >= relayed_connections_max) return;
        UniqueFd consul = dial(target_);
        if (std::exchange(has_reached_, consul.valid()) && !consul.valid())
            log(LogLevel::warn, "client.connect",
                "a task cannot reach Consul at " + target_ +
                    "; check consul.address and consul.grpc_address");
        if (consul.valid())
            serve(connections_.emplace(connections_.end(), RelayEnd{std::move(task)},
                                       RelayEnd{std::move(consul)}));
    }

    void serve(Connections::iterator connection) {
        auto& [task, consul] = *connection;
        if (copy_bytes(task, consul) && copy_bytes(consul, task) &&
            !(task.has_ended && consul.has_ended) && watch(connection, task, consul) &&
            watch(connection, consul, task))
            return;
        strand_.forget(task.socket.get());
        strand_.forget(consul.socket.get());
        connections_.erase(connection);
    }

    bool watch(Connections::iterator connection, const RelayEnd& end, const RelayEnd& other) {
        const io::Strand::Events events{!end.has_ended && other.unsent.empty(),
                                        !end.unsent.empty()};
        if (events.can_read || events.can_write)
            return strand_.watch(end.socket.get(), events,
                                 [this, connection](io::Strand::Events) { serve(connection); });
        strand_.forget(end.socket.get());
        return true;
    }

    UniqueFd listener_;
    std::string target_;
    Connections connections_;
    bool has_reached_{true};
    io::Strand strand_;
};

Result<std::shared_ptr<SocketRelay>> open_relay(const std::string& directory,
                                                const std::string& name,
                                                const std::string& target) {
    return listen_in(directory, name).map([&](UniqueFd&& listener) {
        return std::make_shared<SocketRelay>(std::move(listener), target);
    });
}

}  // namespace drover::agent::external
