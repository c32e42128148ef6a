// What External is made of. Only external.cpp and external_tasks.cpp include this.
#pragma once

#include "agent/client/consul_vault/consul_services.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/consul_vault/fingerprint.hpp"
#include "agent/client/consul_vault/vault_secrets.hpp"

namespace drover::agent {

struct External::Parts {
    Parts(const Config& config, ExternalClusters usable, external::SignIdentity sign);
    ~Parts() { loop.stop(); }

    [[nodiscard]] bool has_clusters() const {
        return !clusters.consul.empty() || !clusters.vault.empty();
    }
    // Null for a cluster that the node does not have.
    [[nodiscard]] external::ConsulServices* services_in(const std::string& cluster,
                                                        std::string space);
    [[nodiscard]] external::ConsulServices* services_of(const client::CheckTarget& target);

    const ExternalClusters clusters;
    const std::string alloc_dir;
    const TemplateRules templates;
    SeldomLog warnings{"client.external"};
    external::HttpLoop loop;
    // What follows lives on the loop.
    const external::Surroundings around;
    external::Logins logins;
    external::ClusterFinder finder{around};
    external::TaskTokens tokens{around, logins};
    external::VaultSecrets secrets{around, logins, tokens};
    // By cluster and namespace.
    std::map<std::pair<std::string, std::string>, external::ConsulServices> services;
    Hooks hooks;
};

}  // namespace drover::agent
