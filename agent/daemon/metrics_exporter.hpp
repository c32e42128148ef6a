// Gathers an agent's metrics on a thread of its own: when a request asks for them, and at each
// collection_interval only where they are pushed to statsd or DogStatsD.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <string>

#include "agent/config/config.hpp"
#include "agent/streams/inspector.hpp"
#include "io/runtime/poller.hpp"
#include "io/tls/credentials.hpp"

namespace drover::agent {
class ClientHost;
class ServerHost;
}  // namespace drover::agent

namespace drover::agent::metrics {

class Exporter {
public:
    // They live until stop() has returned.
    struct Sources {
        ServerHost* server{};  // null where the agent has none, as the next one
        ClientHost* client{};
        std::function<std::size_t()> http_connections;
        std::shared_ptr<const io::Credentials> credentials;     // null without TLS
        std::function<std::future<std::string>()> eligibility;  // see NodeGauges
    };

    Exporter(const Config& config, Rounds& rounds, Sources sources);
    ~Exporter();
    Exporter(const Exporter&) = delete;
    Exporter& operator=(const Exporter&) = delete;

    // False where too many wait already. Requests that wait together share one gathering.
    [[nodiscard]] bool tell(MetricsForm form, std::function<void(std::string)> then);
    void stop();

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::metrics
