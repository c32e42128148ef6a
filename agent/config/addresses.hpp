// On which addresses this agent listens, which it tells others, and whom it is to join. Pure: the
// machine's addresses are an input.
#pragma once

#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"

namespace drover::agent {

struct Endpoint {
    // "host:port", or "unix://path" for HTTP; only HTTP has several.
    std::vector<std::string> listen;
    std::string advertised;  // "host:port"; a host name stays one, and is resolved
                             // at each dial
};
struct Addressing {
    Endpoint http, rpc, serf;
    std::vector<std::string> start_join,
        retry_join;                    // serf addresses, for a server
    std::vector<std::string> servers;  // RPC addresses, for a node agent
    std::vector<std::string> warnings;
};

// Errors name the key, its value and what to write instead.
[[nodiscard]] Result<Addressing> find_addresses(const Config& config,
                                                const io::Interfaces& interfaces, bool has_ipv6);
// Only this machine can dial it.
[[nodiscard]] bool is_loopback(const std::string& address);

}  // namespace drover::agent
