// Fingerprints a node's networks: its addresses, its named host networks, and the network modes
// that it can provide to allocations.
#pragma once

#include <map>
#include <string>

#include "agent/client/network/available.hpp"
#include "agent/config/blocks/networks.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "engine/base/result.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

// Replaces the node's host networks with the machine's current addresses.
void fill_host_networks(schema::Node& node, const network::NetworkOptions& options,
                        const drivers::NetworkInterface& main);
void fill_offered_networks(schema::Node& node, const network::NetworkOptions& options,
                           network::AvailableNetworks offers,
                           std::map<std::string, std::string>& attributes);

}  // namespace drover::agent
