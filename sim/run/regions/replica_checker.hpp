// Checks the replication of global objects between regions.
#pragma once

#include <map>
#include <set>

#include "sim/run/regions/region_operator.hpp"

namespace drover::sim {

// A revoked global token must be gone from every server this long after all faults have ended.
inline constexpr Duration revocation_time_max = std::chrono::seconds{30};

class ReplicaChecker {
public:
    ReplicaChecker(const Wan& wan, const RegionHistory& history) : wan_{wan}, history_{history} {}

    // No object precedes one that it refers to, no deleted token returns, no token is created
    // twice, and replication leaves local tokens alone.
    void state_changed(const SimulatedRegion& region, const state::StateView& before);
    void check_revocations(Instant healed_at) const;
    // Returns the first difference between a replica and its authority, or "".
    [[nodiscard]] std::string difference() const;
    // Every acknowledged token exists, unless the operator has deleted it.
    void check_nothing_lost() const;

private:
    // Returns null if the region is an authority, or is set up so that it cannot replicate.
    [[nodiscard]] const SimulatedRegion* authority_of(const SimulatedRegion& region) const;
    void check_order(const SimulatedRegion& region) const;
    void check_tokens(const SimulatedRegion& region, const state::StateView& before);

    const Wan& wan_;
    const RegionHistory& history_;
    std::set<std::pair<std::string, Uuid>> deleted_;   // tokens, by cluster
    std::map<std::string, std::set<Uuid>> accessors_;  // of all tokens ever seen, by name
};

}  // namespace drover::sim
