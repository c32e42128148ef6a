// Fingerprints Consul and Vault to produce node attributes. Attributes are kept during outages and
// across restarts, because a node without consul.version would deregister its services.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class Fingerprinter {
public:
    // Restores the attributes of the configured clusters, and starts to query them.
    void begin(Turn& turn, const std::vector<Json>& records);

    [[nodiscard]] const Attributes& attributes() const { return attributes_; }
    // Returns true once every cluster has saved attributes or has been queried.
    [[nodiscard]] bool is_complete() const { return unasked_.empty(); }

private:
    static void look(Turn& turn, const Cluster& cluster, unsigned failures);
    void take(Turn& turn, const Cluster& cluster, const Answer& answer, unsigned failures);

    Attributes attributes_;
    std::set<std::string> unasked_;  // by attribute prefix
};

}  // namespace drover::consul_vault
