// Collects an agent's metrics on a dedicated thread. Metrics are collected on request, and also
// every collection_interval if a statsd or DogStatsD sink is configured.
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
    // The sources must stay alive until stop() has returned.
    struct Sources {
        ServerHost* server{};  // `server` or `client` is null if the agent has none
        ClientHost* client{};
        std::function<std::size_t()> http_connections;
        std::shared_ptr<const io::Credentials> credentials;     // null without TLS
        std::function<std::future<std::string>()> eligibility;  // see NodeGauges
    };

    Exporter(const Config& config, Poller& poller, Sources sources);
    ~Exporter();
    Exporter(const Exporter&) = delete;
    Exporter& operator=(const Exporter&) = delete;

    // Returns false if too many requests are queued. Requests that are queued together share one
    // collection.
    [[nodiscard]] bool scrape(MetricsForm form, std::function<void(std::string)> then);
    void stop();

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::metrics
