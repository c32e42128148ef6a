// Checks multiregion jobs and their deployments against the true state of all regions. See "Run a
// job in several regions" in docs/guides/regions.md.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/run/regions/region_operator.hpp"

namespace drover::sim {

class MultiregionChecker {
public:
    MultiregionChecker(const RegionsScenario& scenario, const Wan& wan,
                       const RegionHistory& history)
        : scenario_{scenario}, wan_{wan}, history_{history} {}

    // Judges what the region has written after the index `since`.
    void state_changed(const SimulatedRegion& region, std::uint64_t since);

private:
    // A region acts on old reports, so the checks ask what another region has ever reached.
    struct Rollout {
        std::uint64_t version{};
        std::set<std::string> complete{}, failed{};  // the names of regions
    };

    void check_copy(const SimulatedRegion& region, const SharedJob& shared, const schema::Job& job);
    void check_deployment(const SimulatedRegion& region, const schema::Job& job,
                          const schema::Deployment& deployment);
    [[nodiscard]] std::string turn_fault(const schema::Job& job,
                                         const schema::Deployment& deployment) const;
    [[nodiscard]] std::string end_fault(const schema::Job& job,
                                        const schema::Deployment& deployment) const;

    const RegionsScenario& scenario_;
    const Wan& wan_;
    const RegionHistory& history_;
    std::map<std::string, Rollout> rollouts_;  // by ID
};

// Describes a deployment that still runs, or that waits without a lasting cause. Returns "" if
// there is none.
[[nodiscard]] std::string unexplained_rollout(const Wan& wan);

}  // namespace drover::sim
