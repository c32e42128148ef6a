// Computes the addresses that this agent listens on, advertises and joins. The functions are pure:
// the machine's addresses are an input.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/join_source.hpp"
#include "agent/config/config.hpp"
#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"

namespace drover::agent {

struct Endpoint {
    // "host:port", or "unix://path" for HTTP. Only HTTP can have several addresses.
    std::vector<std::string> listen;
    std::string advertised;  // "host:port"; a host name is resolved on each dial
};
struct Addressing {
    Endpoint http, rpc, serf;
    std::vector<std::string> start_join,
        retry_join;                    // serf addresses, for a server
    std::vector<std::string> servers;  // RPC addresses, for a client agent
    std::vector<std::string> warnings;
    std::vector<JoinSource> sources{};  // of further addresses
};

// Errors name the key, its value and the remedy. Errc::not_found means that a template matches no
// address of this machine.
[[nodiscard]] Result<Addressing> find_addresses(const Config& config,
                                                const io::Interfaces& interfaces, bool has_ipv6);
// Whether a "host:port" is reachable only from this machine.
[[nodiscard]] bool is_loopback(const std::string& address);

}  // namespace drover::agent
