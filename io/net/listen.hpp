// What all listening TCP sockets have in common, and which addresses this machine has. For the
// files of this folder: it names Asio.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <set>
#include <string>

#include "engine/base/result.hpp"

namespace drover::io {

// Listens on "host:port". "[::]:port" and ":port" take all addresses of the machine: those of both
// families where the kernel has IPv6, those of IPv4 elsewhere. The error names the remedy.
[[nodiscard]] Result<void> listen_on(boost::asio::ip::tcp::acceptor& acceptor,
                                     const std::string& where);

// As people write it: a socket for both families shows IPv4 inside of IPv6. And without the number
// of an interface.
[[nodiscard]] boost::asio::ip::address plain(const boost::asio::ip::address& address);
[[nodiscard]] std::string text_of(const boost::asio::ip::tcp::endpoint& endpoint);

[[nodiscard]] std::set<boost::asio::ip::address> addresses_of_this_machine();

}  // namespace drover::io
