// Says what differs for an imported cluster under Drover, and what blocks its move.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/migration/snapshot_import.hpp"

namespace drover::migration {

struct Finding {
    enum class Kind : std::uint8_t { blocks, differs, moves };
    Kind kind{};
    std::string subject, text;
    friend auto operator<=>(const Finding&, const Finding&) = default;
};
using Findings = std::set<Finding>;

[[nodiscard]] std::string job_subject(const state::JobKey& job);

// `clouds` are those that the configurations of the nodes name. Each job gets a finding, except for
// children that move as their parent does.
[[nodiscard]] Findings findings_of(const ImportedCluster& cluster,
                                   const std::set<std::string>& clouds);

}  // namespace drover::migration
