// The listeners of the HTTP API.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/api/api.hpp"
#include "agent/client/client_host.hpp"
#include "agent/config/addresses.hpp"
#include "agent/daemon/port_security.hpp"
#include "io/http/http_server.hpp"

namespace drover::agent {

// Only the thread that starts and stops the agent uses this class.
class HttpPort {
public:
    // `client` is null on an agent without one. Its tasks reach the API through their sockets.
    HttpPort(Backend& backend, ClientHost* client) : api_{backend}, client_{client} {}

    [[nodiscard]] Result<void> open(const Config& config, const Addressing& where,
                                    const PortSecurity& port_security);
    // Ends all connections. Queued work may still use the API, so destroy this object only after
    // the work queues have stopped.
    void close();

    // Returns the address of the first listener. Call this only after open() has succeeded.
    [[nodiscard]] std::string address() const { return listeners_.front()->address(); }

private:
    Api api_;
    ClientHost* const client_;
    std::vector<std::unique_ptr<io::HttpServer>> listeners_;
};

}  // namespace drover::agent
