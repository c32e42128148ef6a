// A sample application under continuous load: web servers with health checks, a proxy configured by
// a nomadService template, a database that the web servers look up by DNS on each request, and a
// client that sends requests through the proxy.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <thread>

#include "tests/e2e/harness/two_agents.hpp"

namespace drover::agent::cluster {

class Shop {
public:
    // Starts the load once the proxy lists `web_servers` upstreams. Throws if that times out.
    Shop(const TwoAgents& agents, int web_servers);

    // Scales the web job, and returns the time until the proxy listed the new number of upstreams.
    // It also waits for removed web servers to exit, so that the load covers their shutdown.
    std::chrono::duration<double> scale(int web_servers);
    [[nodiscard]] std::uint64_t served() const { return served_; }
    [[nodiscard]] std::uint64_t lost() const { return lost_; }

private:
    void await_upstreams(int count) const;
    void await_web_servers(int count) const;

    const TwoAgents* agents_;
    std::string proxy_;
    std::atomic<std::uint64_t> served_{0}, lost_{0};
    std::jthread customer_;
};

}  // namespace drover::agent::cluster
