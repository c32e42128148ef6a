// Decides the next status of a multiregion deployment from the progress of the other regions.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/schema/entry.pb.h"

namespace drover::regions {

struct PeerProgress {
    schema::RegionRollout::State state{};  // the last one that the region has reported
    bool is_unreachable{};
};
using ProgressByRegion = std::map<std::string, PeerProgress>;

// `job` is this region's copy of the deployed version. Returns nothing if the deployment's status
// and description stay as they are.
[[nodiscard]] std::optional<schema::DeploymentStatusUpdate> next_status(
    const schema::Job& job, const schema::Deployment& deployment, const ProgressByRegion& progress);

}  // namespace drover::regions
