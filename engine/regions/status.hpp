// Builds the status that a server gossips, and the operator's summary of all regions.
#pragma once

#include <string>

#include "engine/regions/directory.hpp"
#include "engine/schema/federation.pb.h"

namespace drover::regions {

struct Context;

// The status of replication is not set.
[[nodiscard]] schema::ServerStatus server_status(const Context& context);

// Returns what is wrong with a server for which KnownRegion::is_foreign() holds.
[[nodiscard]] std::string foreign_server_text(const membership::Card& card);

// The summary comes from gossip alone, so a lost region does not delay it. The directory must
// include this server.
[[nodiscard]] schema::RegionSummaries summarise(const Directory& directory);

}  // namespace drover::regions
