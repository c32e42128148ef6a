// What the templates of addresses can ask of one address of an interface. Pure.
#pragma once

#include <optional>
#include <string>

#include "io/net/interfaces.hpp"

namespace drover::io {

__extension__ using Wide = unsigned __int128;

// An IPv4 address is a number below 2^32. What does not fit into the family wraps.
[[nodiscard]] Wide number_of(const Ip& ip);
[[nodiscard]] Ip ip_of(Wide number, bool v6);

// In one of the blocks that the RFC with this number sets aside; none: no such RFC is known here.
[[nodiscard]] std::optional<bool> is_of_rfc(const Ip& ip, const std::string& rfc);
// May leave its link: not set aside for a host, a link, documentation or the future.
[[nodiscard]] bool is_forwardable(const Ip& ip);

// "address", "network", "mask_bits" ...; none: there is no such attribute.
[[nodiscard]] std::optional<std::string> attribute_of(const InterfaceAddress& address,
                                                      const std::string& name);
// "up", "loopback", "forwardable" ...; none: there is no such flag.
[[nodiscard]] std::optional<bool> has_flag(const InterfaceAddress& address,
                                           const std::string& flag);

}  // namespace drover::io
