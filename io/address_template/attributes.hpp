// Computes the attributes and flags of an interface address for address templates. No I/O.
#pragma once

#include <optional>
#include <string>

#include "io/net/interfaces.hpp"

namespace drover::io {

__extension__ using Wide = unsigned __int128;

// Convert between addresses and numbers. An IPv4 address is a number below 2^32; a number that is
// too large for the address family wraps around.
[[nodiscard]] Wide number_of(const Ip& ip);
[[nodiscard]] Ip ip_of(Wide number, bool v6);

// Whether the address is in a block that the given RFC reserves. Returns nullopt for an unknown
// RFC.
[[nodiscard]] std::optional<bool> is_of_rfc(const Ip& ip, const std::string& rfc);
// Whether routers may forward the address: it is not reserved for loopback, link-local use,
// documentation or future use.
[[nodiscard]] bool is_forwardable(const Ip& ip);

// Returns an attribute such as "address", "network" or "mask_bits", or nullopt for an unknown name.
[[nodiscard]] std::optional<std::string> attribute_of(const InterfaceAddress& address,
                                                      const std::string& name);
// Tests a flag such as "up", "loopback" or "forwardable". Returns nullopt for an unknown flag.
[[nodiscard]] std::optional<bool> has_flag(const InterfaceAddress& address,
                                           const std::string& flag);

}  // namespace drover::io
