// The networks that a node tells of: its own addresses, parts of them that have a name, and what it
// can give to allocations.
#pragma once

#include <map>
#include <string>

#include "agent/client/network/available.hpp"
#include "agent/config/networks.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "engine/base/result.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

// Its addresses as they are now; those that were told before are forgotten.
void fill_host_networks(schema::Node& node, const network::NetworkOptions& options,
                        const drivers::NetworkInterface& main);
void fill_offered_networks(schema::Node& node, const network::NetworkOptions& options,
                           network::Offers offers, std::map<std::string, std::string>& attributes);

}  // namespace drover::agent
