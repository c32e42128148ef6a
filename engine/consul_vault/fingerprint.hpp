// Fingerprints Consul and Vault to produce node attributes. Attributes are kept during outages and
// across restarts, because a node without consul.version would deregister its services.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/consul_vault/agenda.hpp"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::consul_vault {

// A Consul that serves DNS on all addresses gets the node's own.
void set_attributes(schema::Node& node, Attributes attributes);

class Fingerprinter {
public:
    // Restores the attributes of the configured clusters, and starts to query them.
    void begin(Turn& turn, const std::vector<Json>& records);

    [[nodiscard]] const Attributes& attributes() const { return attributes_; }
    // Returns true once every cluster has saved attributes or has been queried.
    [[nodiscard]] bool is_complete() const { return unasked_.empty(); }
    // Returns the query that names the admin partition of that cluster's agent.
    [[nodiscard]] std::string partition_query(const std::string& cluster) const;

private:
    static void look(Turn& turn, const Cluster& cluster, unsigned failures);
    void take(Turn& turn, const Cluster& cluster, const Answer& answer, unsigned failures);

    Attributes attributes_;
    std::set<std::string> unasked_;  // by attribute prefix
};

}  // namespace drover::consul_vault
