// The output for an evaluation that cannot be planned: it fails, and no allocation changes.
#pragma once

#include <string>
#include <utility>

#include "engine/base/time.hpp"
#include "engine/schema/entry.pb.h"

namespace drover::scheduler {

[[nodiscard]] inline schema::SchedulerOutput failed_plan(const schema::Evaluation& evaluation,
                                                         WallTime wall, std::string description) {
    schema::SchedulerOutput output;
    schema::Evaluation& failed = *output.mutable_evaluation();
    failed = evaluation;
    failed.set_status("failed");
    failed.set_status_description(std::move(description));
    failed.set_modify_time(wall.value());
    // A blocked evaluation still has the results of its last plan.
    failed.clear_failed_tg_allocs();
    failed.clear_queued_allocations();
    failed.clear_plan_annotations();
    output.mutable_plan()->set_evaluation_id(evaluation.id());
    return output;
}

}  // namespace drover::scheduler
