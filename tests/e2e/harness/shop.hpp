// Web servers with checks, a proxy whose configuration is a template over nomadService, a database
// that the web servers find by DNS for each request, and a customer who sends requests through the
// proxy without a pause.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <thread>

#include "tests/e2e/harness/two_agents.hpp"

namespace drover::agent::cluster {

class Shop {
public:
    // The load begins once the proxy knows that many web servers. Throws where it never does.
    Shop(const TwoAgents& agents, int web_servers);

    // From the request to scale until the proxy has that many. It returns once web servers that
    // are no longer wanted have ended, so that the load has met their ends too.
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
