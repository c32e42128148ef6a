// Opens listening TCP sockets and lists this machine's addresses. This header exposes Asio, so only
// `io` may include it.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <set>
#include <string>

#include "engine/base/result.hpp"

namespace drover::io {

// Listens on "host:port". "[::]:port" and ":port" bind all IPv4 and IPv6 addresses, or all IPv4
// addresses if the kernel lacks IPv6.
[[nodiscard]] Result<void> listen_on(boost::asio::ip::tcp::acceptor& acceptor,
                                     const std::string& where);

// Normalizes an address: converts an IPv4-mapped IPv6 address to IPv4 and drops the scope ID.
[[nodiscard]] boost::asio::ip::address plain(const boost::asio::ip::address& address);
[[nodiscard]] std::string text_of(const boost::asio::ip::tcp::endpoint& endpoint);

[[nodiscard]] std::set<boost::asio::ip::address> addresses_of_this_machine();

}  // namespace drover::io
