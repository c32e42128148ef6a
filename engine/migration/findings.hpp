// Says what differs for an imported cluster under Drover, and what blocks its move.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/migration/snapshot_import.hpp"

namespace drover::migration {

struct Finding {
    // `ordered` is work that would happen without the move too.
    enum class Kind : std::uint8_t { blocks, differs, ordered, moves };
    Kind kind{};
    std::string subject, text;
    friend auto operator<=>(const Finding&, const Finding&) = default;
};
using Findings = std::set<Finding>;

[[nodiscard]] std::string job_subject(const state::JobKey& job);
[[nodiscard]] std::string allocation_label(const state::AllocationRow& row);

struct Target {
    std::set<std::string> clouds;  // those that the configurations of the nodes name
    std::string nomad_version;     // what Drover's nodes report as that attribute
};

// Each job gets a finding, except for
// children that move as their parent does.
[[nodiscard]] Findings findings_of(const ImportedCluster& cluster, const Target& target);

// Judges the nodes, the version constraints and the waiting restarts of a held cluster.
[[nodiscard]] Findings findings_of_hold(const state::StateView& view,
                                        const std::string& nomad_version);

}  // namespace drover::migration
