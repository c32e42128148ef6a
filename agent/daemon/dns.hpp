// Starts the agent's DNS server, and chooses the credentials with which it reads the service
// catalogue.
#pragma once

#include <memory>

#include "agent/daemon/rpc_port.hpp"
#include "agent/dns/dns_server.hpp"

namespace drover::agent {

// `server` is null on an agent without one. The result uses `config`, `server` and `rpc` until it
// is destroyed.
[[nodiscard]] Result<std::unique_ptr<dns::DnsServer>> start_dns_server(
    const Config& config, const io::Interfaces& interfaces, const Uuid& node_id, ServerHost* server,
    RpcPort& rpc);

}  // namespace drover::agent
