// A fault site lets the simulator force a rare outcome, such as a rejected plan or a full batch.
// A site may force only what production can have, with more load or another timing. It must not be
// in the state machine, whose result depends on the log alone.
//
// Only the simulator defines the hook, as for the probes of sometimes.hpp. In every other program
// a site is one branch that is never taken.
#pragma once

#include <cstdint>

namespace drover {

enum class FaultSite : std::uint8_t {
    plan_overtaken,
    plan_rejected,
    proposal_refused,
    read_refused,
    snapshot_part_dropped,
    start_deferred,
    append_cut,
    apply_cut,
    report_cut,
    closing_cut,
    drain_cut,
    collection_cut,
    scheduler_forgets,
    plan_foreseen,
    acl_forgets,
};

[[gnu::weak, gnu::cold, gnu::visibility("hidden")]] bool fault_site_fires(FaultSite site) noexcept;

// The simulator counts each true result, so a caller asks last, where the answer has an effect.
[[nodiscard]] inline bool is_forced(FaultSite site) {
    return fault_site_fires != nullptr && fault_site_fires(site);
}

}  // namespace drover
