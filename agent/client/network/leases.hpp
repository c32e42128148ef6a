// Keeps Drover and Nomad from giving out the same bridge address. The host-local plugin takes each
// name in its folder for a lease, and the two programs use different folders.
#pragma once

#include <string>

namespace drover::network {

// Links the leases of each into the other's folder, and removes the links of ended leases.
void share_leases_with_nomad(const std::string& network);

}  // namespace drover::network
