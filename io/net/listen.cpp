#include "io/net/listen.hpp"

#include <boost/asio/ip/v6_only.hpp>
#include <charconv>
#include <chrono>
#include <thread>

#include "io/net/address.hpp"
#include "io/net/interfaces.hpp"
#include "io/os/socket.hpp"

namespace drover::io {
namespace {

namespace asio = boost::asio;
using Tcp = asio::ip::tcp;
using boost::system::error_code;

error_code open(Tcp::acceptor& acceptor, const Tcp::endpoint& endpoint) {
    error_code error;
    acceptor.open(endpoint.protocol(), error);
    if (!error) os::allow_restart_on_port(static_cast<int>(acceptor.native_handle()));
    if (!error && endpoint.address() == asio::ip::address_v6::any()) {
        acceptor.set_option(asio::ip::v6_only{false}, error);
    }
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
    if (error) {
        error_code ignored;
        acceptor.close(ignored);
    }
    return error;
}

// Retries while the port is in use. If an agent is killed while it spawns a process, the child
// holds the agent's listening socket for a moment.
error_code open_with_retry(Tcp::acceptor& acceptor, const Tcp::endpoint& endpoint) {
    constexpr auto timeout = std::chrono::seconds{2};
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    error_code error = open(acceptor, endpoint);
    while (error == asio::error::address_in_use && std::chrono::steady_clock::now() < deadline) {
        std::this_thread::sleep_for(std::chrono::milliseconds{20});
        error = open(acceptor, endpoint);
    }
    return error;
}

bool lacks_ipv6(const error_code& error) {
    return error == asio::error::address_family_not_supported ||
           error == boost::system::errc::address_not_available;
}

}  // namespace

Result<void> listen_on(Tcp::acceptor& acceptor, const std::string& where) {
    const Result<HostPort> parts = split_address(where.starts_with(':') ? "[::]" + where : where);
    if (!parts) return tl::unexpected<Error>{parts.error()};
    std::uint16_t port = 0;
    std::from_chars(parts->port.data(), parts->port.data() + parts->port.size(), port);
    error_code error;
    asio::ip::address host = asio::ip::make_address(parts->host, error);
    if (error) {
        Tcp::resolver resolver{acceptor.get_executor()};
        const auto found =
            resolver.resolve(parts->host, parts->port, Tcp::resolver::passive, error);
        if (!error) host = found.begin()->endpoint().address();
    }
    if (!error) error = open_with_retry(acceptor, {host, port});
    if (host == asio::ip::address_v6::any() && lacks_ipv6(error)) {
        error = open_with_retry(acceptor, {asio::ip::address_v4::any(), port});
    }
    if (!error) return {};
    return fail(Errc::internal, "cannot listen on " + where + ": " + error.message() +
                                    "; choose another address or port");
}

asio::ip::address plain(const asio::ip::address& address) {
    if (!address.is_v6()) return address;
    asio::ip::address_v6 v6 = address.to_v6();
    if (v6.is_v4_mapped()) return asio::ip::make_address_v4(asio::ip::v4_mapped, v6);
    v6.scope_id(0);
    return v6;
}

std::string text_of(const Tcp::endpoint& endpoint) {
    return join_address(plain(endpoint.address()).to_string(), endpoint.port());
}

std::set<asio::ip::address> addresses_of_this_machine() {
    std::set<asio::ip::address> all;
    const Interfaces interfaces = read_interfaces().value_or(Interfaces{});
    for (const InterfaceAddress& one : interfaces.addresses)
        all.insert(asio::ip::make_address(one.ip.text()));
    return all;
}

}  // namespace drover::io
