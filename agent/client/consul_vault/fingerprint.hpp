// Fingerprints Consul and Vault to produce node attributes. Attributes are kept during outages and
// across restarts, because a node without consul.version would deregister its services. Use this
// class only on the HTTP loop's thread.
#pragma once

#include <map>
#include <set>

#include "agent/client/consul_vault/logins.hpp"

namespace drover::agent::external {

class ClusterFingerprinter {
public:
    using Attributes = std::map<std::string, std::string>;
    using OnAttributes = std::function<void(Attributes)>;

    explicit ClusterFingerprinter(const Context& around);

    // Calls `then` once, when every cluster has saved attributes or has been queried, or after
    // `timeout`.
    void when_known(Duration timeout, OnAttributes then);
    // Calls `on_change` immediately, and again after every change.
    void follow(OnAttributes on_change);

private:
    struct Target {
        const Endpoint* endpoint;
        std::string cluster, token;

        [[nodiscard]] std::string key() const;
    };

    void look(const Target& sought, unsigned failures);
    void report_initial();

    const Context& context_;
    Records records_;
    Attributes attributes_;
    std::set<std::string> unasked_;
    OnAttributes on_known_, on_change_;
};

}  // namespace drover::agent::external
