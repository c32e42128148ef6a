// See annotations.hpp.
#include "engine/scheduler/placement/annotations.hpp"

#include "engine/schema/job.pb.h"
#include "engine/state/features.hpp"

namespace drover::scheduler {

void annotate_preemptions(schema::PlanAnnotations& annotations, const schema::Plan& plan,
                          const state::StateView& view) {
    for (const schema::NodeAllocations& node : plan.preemptions()) {
        for (const schema::Allocation& preempted : node.allocations()) {
            const state::AllocationPtr row = view.allocation(state::to_uuid(preempted.id()));
            if (!row) continue;
            schema::Allocation& shown = *annotations.add_preempted_allocs();
            shown = row->body.unpack();
            shown.clear_metrics();
            schema::Job& job = *shown.mutable_job();
            job.set_namespace_(row->job->namespace_());
            job.set_id(row->job->id());
            job.set_type(row->job->type());
            job.set_version(row->job->version());
            job.set_priority(row->job->priority());
        }
    }
}

void annotate_evaluation(schema::Evaluation& evaluation,
                         const std::map<std::string, schema::DesiredUpdates>& desired,
                         const state::StateView& view) {
    if (view.feature_level() < state::annotations_level) return;
    schema::PlanAnnotations& annotations = *evaluation.mutable_plan_annotations();
    annotations.Clear();  // a blocked evaluation has those of its last plan
    for (const auto& [group, counts] : desired) {
        (*annotations.add_desired_tg_updates() = counts).set_group(group);
    }
}

}  // namespace drover::scheduler
