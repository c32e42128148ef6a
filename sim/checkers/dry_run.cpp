// See dry_run.hpp.
#include "sim/checkers/dry_run.hpp"

#include "engine/base/prng.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::sim {

schema::SchedulerOutput dry_run(const state::StateView& view, const schema::Job& job,
                                WallTime now) {
    Prng prng{0};
    schema::Evaluation evaluation;
    evaluation.set_id(Uuid::mint(now, prng).raw());
    evaluation.set_namespace_(job.namespace_());
    evaluation.set_job_id(job.id());
    evaluation.set_type(job.type());
    evaluation.set_priority(job.priority());
    evaluation.set_triggered_by("node-update");
    scheduler::PlanInputs inputs;
    inputs.wall = now;
    scheduler::take_configuration(inputs, view, evaluation);
    inputs.batches = false;
    inputs.preemption = false;  // enabling it creates no evaluation
    return scheduler::plan(view, evaluation, inputs);
}

}  // namespace drover::sim
