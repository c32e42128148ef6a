// "No placement raises the use of a quota above its limit", and how docs/guides/quotas.md counts
// it.
#pragma once

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// The claim of an allocation as if it were live.
[[nodiscard]] QuotaClaim live_claim(const Fleet& fleet, const Instance& one);
// Replaces the claims of a job, and with them its part of the allowances.
void set_claims(Fleet& fleet, const schema::Job& job, QuotaClaims claims);
// Adds a live allocation to the allowances that cover it, or replaces its earlier record.
void charge(Fleet& fleet, const Instance& one);
// The allocation is told to stop.
void note_stop(Fleet& fleet, const std::string& allocation_id, bool is_lost = false);

// Returns the ended allocations whose room is kept for their replacements.
[[nodiscard]] std::vector<const QuotaClaim*> kept_room(const QuotaClaims& claims);
[[nodiscard]] bool has_quota(const Fleet& fleet, const schema::Job& job);

[[nodiscard]] Fit quota_fits(const Fleet& fleet, const Host& host, const PlacementRequest& request);
// Whether the use of the allowance may change from its stored amounts to these.
[[nodiscard]] bool may_reach(const Allowance& allowance, const std::array<std::int64_t, 2>& use);

}  // namespace drover::sim::model
