// Rules for the order and final statuses of a node's allocation reports, shared by drafting and
// apply.
#pragma once

#include <cstdint>

#include "engine/schema/allocation.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/types.hpp"

namespace drover::state {

// Whether the node has reported the allocation's end. "lost" is only the servers' assumption, which
// a node that reconnects may correct.
[[nodiscard]] inline bool has_final_status(const AllocationRow& row) {
    return is_final(row.client_status);
}

// Whether this report or a later one has already been applied. Nodes before 0.4.0 send no sequence
// number.
[[nodiscard]] inline bool is_overtaken(const schema::Allocation& report, const AllocationRow& row) {
    if (report.report_sequence() == 0) return false;
    return report.report_sequence() <= row.body.report_sequence();
}

// Whether the report's health is about a deployment that an in-place update has since replaced.
// Only a report with a sequence names its deployment.
[[nodiscard]] inline bool has_outdated_health(const schema::Allocation& report,
                                              const AllocationRow& row) {
    return report.report_sequence() != 0 && report.deployment_status().has_healthy() &&
           report.deployment_id() != row.body.deployment_id();
}

}  // namespace drover::state
