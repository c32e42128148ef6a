// Registers an agent in Consul under Nomad's service names, and finds the servers there. All calls
// block.
#pragma once

#include <set>

#include "agent/cloud/consul_vault_calls.hpp"
#include "agent/config/addresses.hpp"
#include "agent/config/consul_vault.hpp"

namespace drover::agent {

class ConsulDirectory {
public:
    ConsulDirectory(const Config& config, external::ConsulCluster consul,
                    const std::atomic<bool>& stopping)
        : config_{config}, consul_{std::move(consul)}, stopping_{stopping} {}

    // Registers only what Consul lacks, because a registration resets its check.
    [[nodiscard]] Result<void> advertise(const Addressing& addresses);
    void withdraw();
    // Returns the addresses of this region's Drover servers, from the nearest datacenters. A node
    // also gets those whose entry does not tell what they are.
    [[nodiscard]] Result<std::vector<std::string>> servers(const std::string& tag) const;

private:
    [[nodiscard]] external::Answer send(const char* method, std::string target,
                                        external::Json body = {}) const;
    [[nodiscard]] external::Call call(const char* method, std::string target,
                                      external::Json body = {}) const;
    [[nodiscard]] external::Json registration(const std::string& role, const std::string& tag,
                                              const Endpoint& endpoint) const;

    const Config& config_;
    external::ConsulCluster consul_;
    const std::atomic<bool>& stopping_;  // ends each call but those of withdraw()
    std::set<std::string> registered_;
};

}  // namespace drover::agent
