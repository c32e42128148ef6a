// The attributes that a node has because it reaches Consul and Vault. What was found once stays
// while a server is away, and across restarts: without consul.version the node would withdraw its
// services. It lives on the loop.
#pragma once

#include <map>
#include <set>

#include "agent/client/consul_vault/logins.hpp"

namespace drover::agent::external {

class ClusterFinder {
public:
    using Attributes = std::map<std::string, std::string>;
    using OnAttributes = std::function<void(Attributes)>;

    explicit ClusterFinder(const Surroundings& around);

    // Calls back once, when every cluster is known or has been asked, or after `patience`.
    void when_known(Duration patience, OnAttributes then);
    // Calls back at once, and with every change.
    void follow(OnAttributes on_change);

private:
    struct Sought {
        const Endpoint* endpoint;
        std::string cluster, token;

        [[nodiscard]] std::string key() const;
    };

    void look(const Sought& sought, unsigned failures);
    void tell_first();

    const Surroundings& around_;
    Records records_;
    Attributes attributes_;
    std::set<std::string> unasked_;
    OnAttributes on_known_, on_change_;
};

}  // namespace drover::agent::external
