// Receives DNS queries and sends the responses, over UDP and TCP. See listeners.hpp.
#include "agent/dns/listeners.hpp"

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "io/net/address.hpp"
#include "io/net/socket_address.hpp"

namespace drover::agent::dns {
namespace {

constexpr std::size_t connections_max = 256;
constexpr Duration idle_time_max = std::chrono::seconds{10};
constexpr Duration pause_without_descriptors = std::chrono::milliseconds{100};
constexpr int datagrams_per_turn = 64;
constexpr std::size_t length_bytes = 2;

void set_option(int socket, int level, int option, int value) {
    ::setsockopt(socket, level, option, &value, sizeof value);
}

Result<drivers::UniqueFd> bound_socket(const io::Ip& ip, std::uint16_t port, int type) {
    const SocketAddress address{ip, port};
    drivers::UniqueFd socket{::socket(address.family(), type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    const int fd = socket.get();
    if (ip.v6) set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 0);
    if (type == SOCK_STREAM) {
        set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
        set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    } else if (ip.is_unspecified()) {
        // Record each query's destination address, because the response must come from that
        // address.
        set_option(fd, ip.v6 ? IPPROTO_IPV6 : IPPROTO_IP, ip.v6 ? IPV6_RECVPKTINFO : IP_PKTINFO, 1);
    }
    if (socket.valid() && ::bind(fd, address.raw(), address.size) == 0 &&
        (type != SOCK_STREAM || ::listen(fd, SOMAXCONN) == 0))
        return socket;
    const std::string reason = drivers::errno_text(errno);
    return fail(Errc::invalid_argument,
                "DNS cannot listen on " + io::join_address(ip.text(), port) + ": " + reason +
                    "; set dns.address to an address of this machine and dns.port to a free port");
}

// The source address of a datagram, and the local address on which it arrived.
struct Sender {
    SocketAddress address;
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> arrival{};
    std::size_t arrival_size = arrival.size();

    [[nodiscard]] msghdr header(iovec& bytes) {
        msghdr result{};
        result.msg_name = address.raw();
        result.msg_namelen = address.size;
        result.msg_iov = &bytes;
        result.msg_iovlen = 1;
        result.msg_control = arrival.data();
        result.msg_controllen = arrival_size;
        return result;
    }
};

// Clears the interface index, so that the routing table chooses the interface for the response.
void forget_interface(msghdr& header) {
    cmsghdr* const control = CMSG_FIRSTHDR(&header);
    if (control == nullptr) return;
    const std::size_t offset = control->cmsg_level == IPPROTO_IP
                                   ? offsetof(in_pktinfo, ipi_ifindex)
                                   : offsetof(in6_pktinfo, ipi6_ifindex);
    std::memset(CMSG_DATA(control) + offset, 0, sizeof(int));
}

}  // namespace

Result<void> Listeners::bind(const io::Ip& address, std::uint16_t port) {
    for (const int type : {SOCK_DGRAM, SOCK_STREAM}) {
        auto socket = bound_socket(address, port, type);
        if (!socket) return tl::unexpected{socket.error()};
        (type == SOCK_DGRAM ? udp_ : tcp_).push_back(std::move(*socket));
    }
    return {};
}

void Listeners::serve() {
    for (const auto& one : udp_)
        loop_.watch(one.get(), io::Strand::readable,
                    [this, fd = one.get()](io::Strand::Events) { receive(fd); });
    for (const auto& one : tcp_) listen(one.get());
}

void Listeners::receive(int socket) {
    std::array<char, query_bytes_max> buffer{};
    for (int i = 0; i < datagrams_per_turn; ++i) {
        Sender sender;
        iovec destination{buffer.data(), buffer.size()};
        msghdr header = sender.header(destination);
        const ssize_t count = ::recvmsg(socket, &header, 0);
        if (count < 0) return;
        forget_interface(header);
        sender.address.size = header.msg_namelen;
        sender.arrival_size = header.msg_controllen;
        on_query_({buffer.data(), static_cast<std::size_t>(count)}, IpProtocol::udp,
                  [socket, sender](std::string bytes) mutable {
                      iovec all{bytes.data(), bytes.size()};
                      const msghdr answer = sender.header(all);
                      if (!bytes.empty()) ::sendmsg(socket, &answer, 0);
                  });
    }
}

void Listeners::listen(int socket) {
    loop_.watch(socket, io::Strand::readable,
                [this, socket](io::Strand::Events) { accept(socket); });
}

void Listeners::accept(int socket) {
    drivers::UniqueFd accepted{::accept4(socket, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)};
    if (!accepted.valid()) {
        if (errno == EAGAIN || errno == ECONNABORTED) return;
        loop_.forget(socket);
        loop_.after(pause_without_descriptors, [this, socket] { listen(socket); });
        return;
    }
    // At the limit, close the connection that has been idle longest, so that idle clients cannot
    // lock out others.
    if (connections_.size() >= connections_max) {
        close(std::ranges::min_element(connections_, {}, [](const auto& one) {
                  return one.second.idle;
              })->first);
    }
    connections_.emplace(++accepted_, Connection{std::move(accepted)});
    keep_open(accepted_);
    advance(accepted_);
}

void Listeners::keep_open(std::uint64_t number) {
    Connection& connection = connections_.at(number);
    loop_.cancel(connection.idle);
    connection.idle = loop_.after(idle_time_max, [this, number] { close(number); });
}

void Listeners::close(std::uint64_t number) {
    const auto gone = connections_.extract(number);
    loop_.cancel(gone.mapped().idle);
    loop_.forget(gone.mapped().socket.get());
}

// A connection is read only after all responses to its earlier queries have been sent.
void Listeners::on_ready(std::uint64_t number) {
    Connection& connection = connections_.at(number);
    if (connection.out.empty()) {
        std::array<char, query_bytes_max> buffer{};
        const ssize_t count = ::recv(connection.socket.get(), buffer.data(), buffer.size(), 0);
        if (count == 0 || (count < 0 && errno != EAGAIN)) return close(number);
        if (count > 0) connection.in.append(buffer.data(), static_cast<std::size_t>(count));
    }
    advance(number);
}

void Listeners::advance(std::uint64_t number) {
    Connection& connection = connections_.at(number);
    const int socket = connection.socket.get();
    std::string &in = connection.in, &out = connection.out;
    while (!connection.awaits_answer) {
        if (!out.empty()) {
            const ssize_t count = ::send(socket, out.data(), out.size(), MSG_NOSIGNAL);
            if (count < 0 && errno != EAGAIN) return close(number);
            if (count > 0) out.erase(0, static_cast<std::size_t>(count));
            if (!out.empty()) break;
        }
        if (in.size() < length_bytes) break;
        const std::size_t size =
            std::size_t{static_cast<unsigned char>(in[0])} << 8 | static_cast<unsigned char>(in[1]);
        if (size > query_bytes_max) return close(number);
        if (in.size() < length_bytes + size) break;
        connection.awaits_answer = connection.is_advancing = true;
        on_query_(std::string_view{in}.substr(length_bytes, size), IpProtocol::tcp,
                  [this, number](const std::string& bytes) { take_answer(number, bytes); });
        connection.is_advancing = false;
        in.erase(0, length_bytes + size);
    }
    if (connection.awaits_answer) return loop_.forget(socket);
    loop_.watch(socket, out.empty() ? io::Strand::readable : io::Strand::writable,
                [this, number](io::Strand::Events) { on_ready(number); });
}

void Listeners::take_answer(std::uint64_t number, const std::string& bytes) {
    const auto found = connections_.find(number);
    if (found == connections_.end()) return;
    Connection& connection = found->second;
    connection.awaits_answer = false;
    if (!bytes.empty()) {
        connection.out = {static_cast<char>(bytes.size() >> 8), static_cast<char>(bytes.size())};
        connection.out += bytes;
        keep_open(number);
    }
    if (!connection.is_advancing) advance(number);
}

}  // namespace drover::agent::dns
