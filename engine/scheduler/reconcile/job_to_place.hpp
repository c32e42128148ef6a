// Finds the job whose allocations an evaluation places.
#pragma once

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// The result is null also for a periodic or parameterized job: only its children have allocations.
// A dry run shows what one child would place.
[[nodiscard]] inline state::JobPtr job_to_place(const state::StateView& view,
                                                const state::JobKey& key,
                                                const schema::Evaluation& evaluation) {
    state::JobPtr job = view.job(key);
    const bool is_parent =
        job && (job->has_periodic() || (job->has_parameterized_job() && !job->dispatched()));
    return is_parent && !evaluation.annotate_plan() ? nullptr : job;
}

}  // namespace drover::scheduler
