// The private state of ConsulVault. Only consul_vault.cpp and tasks.cpp include this file.
#pragma once

#include "agent/client/consul_vault/consul_services.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/consul_vault/fingerprint.hpp"
#include "agent/client/consul_vault/vault_secrets.hpp"

namespace drover::agent {

struct ConsulVault::Parts {
    Parts(const Config& config, ExternalClusters usable, external::SignIdentity sign);
    ~Parts() { loop.stop(); }

    [[nodiscard]] bool has_clusters() const {
        return !clusters.consul.empty() || !clusters.vault.empty();
    }
    // Returns null if the cluster is not configured on this node.
    [[nodiscard]] external::ConsulServices* services_in(const std::string& cluster,
                                                        std::string space);
    [[nodiscard]] external::ConsulServices* services_of(const client::CheckTarget& target);

    const ExternalClusters clusters;
    const std::string alloc_dir;
    const TemplateRules templates;
    RateLimitedLog warnings{"client.external"};
    external::HttpLoop loop;
    // The members below are used only on the loop's thread.
    const external::Context around;
    external::Logins logins;
    external::ClusterFingerprinter finder{around};
    external::TaskTokens tokens{around, logins};
    external::VaultSecrets secrets{around, logins, tokens};
    // The key is the cluster and the namespace.
    std::map<std::pair<std::string, std::string>, external::ConsulServices> services;
    Hooks hooks;
};

}  // namespace drover::agent
