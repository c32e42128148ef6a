// Carries out the decisions of membership::Discovery: it asks Consul, AWS or a program for the
// servers.
#pragma once

#include <mutex>

#include "agent/discovery/consul_directory.hpp"
#include "engine/membership/discovery.hpp"
#include "io/runtime/elastic_pool.hpp"
#include "io/runtime/poller.hpp"

namespace drover::agent {

class DiscoveryHost {
public:
    // Any thread may call these, until the destructor has returned.
    struct Agent {
        std::function<Addressing()> addressing;
        std::function<bool()> has_servers;
        std::function<void(const std::vector<std::string>&)> use_servers;
        std::function<void(const std::string&)> halt;
        // Is empty unless the cloud's metadata service failed when the node started.
        std::function<Result<void>()> read_platform{};
    };

    DiscoveryHost(const Config& config, Agent agent, Poller& poller);
    // Removes the agent from Consul.
    ~DiscoveryHost();
    DiscoveryHost(const DiscoveryHost&) = delete;
    DiscoveryHost& operator=(const DiscoveryHost&) = delete;

private:
    using Discovery = membership::Discovery;
    using Lookup = std::function<Result<std::vector<std::string>>()>;

    void add(Discovery::Source source, Lookup lookup);
    void add_renewal(std::string name, const std::function<Result<void>()>& renew,
                     bool is_quiet = false);
    void add_consul(const Config& config);
    void step(const std::function<void(Discovery::Effects&)>& change);

    Agent agent_;
    std::atomic<bool> stopping_{};
    std::optional<ConsulDirectory> consul_;
    std::vector<Discovery::Source> sources_;
    std::vector<Lookup> lookups_;
    std::mutex mutex_;  // guards the engine
    std::optional<Discovery> engine_;
    ElasticPool work_;
    std::unique_ptr<Poller::Handle> polling_;
};

}  // namespace drover::agent
