#include "sim/tools/what_if/next_launch.hpp"

#include "engine/scheduler/plan.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/state.hpp"
#include "engine/views/causes/placement_causes.hpp"

namespace drover::sim {
namespace {

schema::Entry end_of_children(const state::StateView& view, const schema::Job& parent) {
    schema::Entry entry;
    auto& reports = *entry.mutable_update_allocations();
    for (const state::JobPtr& job : view.jobs()) {
        if (job->parent_id() != parent.id() || job->namespace_() != parent.namespace_()) continue;
        for (const auto& row : view.allocations_of(state::key_of(*job))) {
            if (row->client_terminal()) continue;
            schema::Allocation& report = *reports.add_allocations();
            report.set_id(row->id.raw());
            report.set_client_status("complete");
        }
    }
    return entry;
}

schema::SchedulerOutput plan_of(const state::StateView& view, const schema::Job& job,
                                WallTime now) {
    Prng ids{1};
    schema::Evaluation evaluation;
    evaluation.set_id(Uuid::mint(now, ids).raw());
    evaluation.set_namespace_(job.namespace_());
    evaluation.set_job_id(job.id());
    evaluation.set_type(job.type());
    evaluation.set_priority(job.priority());
    evaluation.set_triggered_by("job-register");
    evaluation.set_status("pending");
    scheduler::PlanInputs inputs;
    inputs.wall = now;
    scheduler::take_configuration(inputs, view, evaluation);
    return scheduler::plan(view, evaluation, inputs);
}

}  // namespace

LaunchShortage next_launch_of(const state::StateView& view, const state::JobPtr& parent,
                              WallTime now) {
    if (!parent || parent->stop() || (parent->has_periodic() && !parent->periodic().enabled()))
        return {};
    schema::Entry launch;
    schema::Job& child = *launch.mutable_register_job()->mutable_job() = *parent;
    child.set_id(parent->id() + "/next-launch");
    child.clear_periodic();
    child.clear_parameterized_job();
    state::State state = state::State::fork(view);
    state.apply(state.applied_index() + 1, end_of_children(view, *parent));
    state.apply(state.applied_index() + 1, launch);
    const schema::SchedulerOutput output = plan_of(state.view(), child, now);

    const bool is_per_node = child.type() == "sysbatch";
    LaunchShortage shortage;
    for (const auto& failed : output.evaluation().failed_tg_allocs()) {
        const schema::AllocMetric& metrics = failed.value();
        shortage.blocked +=
            is_per_node ? metrics.nodes_exhausted() : metrics.coalesced_failures() + 1;
        shortage.reason =
            views::placement_text(view, parent, *state::indexed_group(parent, failed.key()),
                                  &metrics, views::Amounts::free);
    }
    if (is_per_node && shortage.blocked == 0 && output.plan().placements().empty())
        shortage = {1, "no node can run it"};
    if (shortage.blocked > 0) shortage.reason = "its next launch is blocked: " + shortage.reason;
    return shortage;
}

}  // namespace drover::sim
