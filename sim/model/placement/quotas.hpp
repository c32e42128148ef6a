// "No placement raises the use of a quota above its limit."
#pragma once

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// Adds the allocation to the allowances that cover it, or takes it out if `sign` is -1.
void charge(Fleet& fleet, const Instance& one, int sign);
[[nodiscard]] Fit quota_fits(const Fleet& fleet, const Host& host, const Ask& ask);
// Whether the use of the allowance may change from its stored amounts to these.
[[nodiscard]] bool may_reach(const Allowance& allowance, const std::array<std::int64_t, 2>& use);

}  // namespace drover::sim::model
