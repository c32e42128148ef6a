#include "engine/scheduler/placement/plan_writer.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {
namespace {

void write_by_node(std::map<Uuid, schema::Allocation>& allocations,
                   google::protobuf::RepeatedPtrField<schema::NodeAllocations>& lists) {
    std::map<std::string, schema::NodeAllocations> by_node;
    for (auto& [id, allocation] : allocations) {
        auto& list = by_node[allocation.node_id()];
        list.set_node_id(allocation.node_id());
        *list.add_allocations() = std::move(allocation);
    }
    for (auto& [node, list] : by_node) *lists.Add() = std::move(list);
    allocations.clear();
}

}  // namespace

void PlanWriter::append_state(schema::Allocation& allocation,
                              const std::string& client_status) const {
    auto& state = *allocation.add_alloc_states();
    state.set_field(0);
    state.set_value(client_status);
    state.set_time(now_.value());
}

void PlanWriter::name(const state::AllocationRow& row, schema::Allocation& written) const {
    written.set_id(row.id.raw());
    written.set_namespace_(std::string{row.body.namespace_()});
    written.set_job_id(std::string{row.body.job_id()});
    written.set_task_group(std::string{row.body.task_group()});
    written.set_name(std::string{row.body.name()});
    written.set_node_id(row.node_id.raw());
    written.set_node_name(std::string{row.body.node_name()});
    written.set_eval_id(evaluation_.id());
    written.set_modify_time(now_.value());
}

void PlanWriter::stop(const Stop& stop) {
    const auto& row = *stop.allocation;
    auto& written = stops_[row.id];
    name(row, written);
    written.set_desired_status("stop");
    written.set_desired_description(stop.description);
    if (!stop.client_status.empty()) {
        written.set_client_status(stop.client_status);
        written.clear_alloc_states();
        append_state(written, stop.client_status);
    }
    if (!stop.follow_up.empty()) written.set_followup_eval_id(stop.follow_up);
    take_over_note(stop, written);
}

void PlanWriter::preempt(const state::AllocationRow& row, const std::string& by) {
    auto& written = preemptions_[row.id];
    name(row, written);
    written.set_desired_status("evict");
    written.set_desired_description("Preempted by alloc ID " + state::to_uuid(by).text());
    written.set_preempted_by_allocation(by);
}

// An allocation is in one list only. What was noted of one that is now stopped goes with it.
void PlanWriter::take_over_note(const Stop& stop, schema::Allocation& written) {
    const auto noted = placements_.find(stop.allocation->id);
    if (noted == placements_.end()) return;
    const auto& note = noted->second;
    if (stop.client_status.empty() && note.client_status() == "unknown") {
        written.set_client_status(note.client_status());
        written.set_client_description(note.client_description());
        append_state(written, note.client_status());
    }
    placements_.erase(noted);
}

schema::Allocation& PlanWriter::copy_of(const state::AllocationPtr& allocation) {
    const auto [at, added] = placements_.try_emplace(allocation->id);
    if (added) {
        at->second = allocation->body.unpack();
        at->second.set_modify_time(now_.value());
    }
    return at->second;
}

void PlanWriter::note(const Note& note) {
    // Whatever is stopped is written once, as stopped.
    if (stops_.contains(note.allocation->id)) return;
    auto& written = copy_of(note.allocation);
    if (!note.client_status.empty()) {
        append_state(written, note.client_status);
        written.set_client_status(note.client_status);
        written.set_client_description(note.description);
        // Whatever was to look after it while it was unknown has nothing to look for any more.
        if (note.client_status == "running") written.clear_followup_eval_id();
    }
    if (!note.follow_up.empty()) written.set_followup_eval_id(note.follow_up);
}

void PlanWriter::note_failed_reschedule(const state::AllocationPtr& allocation) {
    if (stops_.contains(allocation->id)) return;
    if (allocation->body.reschedule_tracker().last_reschedule() == "no placement") return;
    copy_of(allocation).mutable_reschedule_tracker()->set_last_reschedule("no placement");
}

void PlanWriter::place(schema::Allocation allocation) {
    const Uuid id = state::to_uuid(allocation.id());
    ENSURE(!allocation.node_id().empty());
    if (stops_.contains(id)) return;
    placements_[id] = std::move(allocation);
}

schema::PlacementBatch& PlanWriter::add_batch(schema::Allocation common) {
    auto& batch = *batches_.Add();
    *batch.mutable_common() = std::move(common);
    return batch;
}

schema::Evaluation PlanWriter::completed(const state::StateView& view) const {
    schema::Evaluation evaluation = evaluation_;
    evaluation.set_status("complete");
    evaluation.clear_status_description();
    evaluation.clear_failed_tg_allocs();
    evaluation.clear_queued_allocations();
    evaluation.clear_quota_limit_reached();
    evaluation.clear_quota_needs();
    evaluation.set_snapshot_index(view.applied_index());
    evaluation.set_modify_time(now_.value());
    return evaluation;
}

schema::Evaluation& PlanWriter::wait_for_room(schema::SchedulerOutput& output,
                                              const state::StateView& view, const schema::Job& job,
                                              bool waited_before, Prng& ids) const {
    schema::Evaluation* blocked = output.mutable_evaluation();
    if (!waited_before) {
        blocked = output.add_created();
        blocked->set_id(Uuid::mint(now_, ids).raw());
        blocked->set_namespace_(evaluation_.namespace_());
        blocked->set_priority(evaluation_.priority());
        blocked->set_type(evaluation_.type());
        blocked->set_triggered_by("queued-allocs");
        blocked->set_job_id(evaluation_.job_id());
        blocked->set_job_modify_index(job.modify_index());
        blocked->set_previous_eval(evaluation_.id());
        blocked->set_create_time(now_.value());
        output.mutable_evaluation()->set_blocked_eval(blocked->id());
    }
    blocked->set_status("blocked");
    blocked->set_status_description("created to place remaining allocations");
    blocked->clear_class_eligibility();
    blocked->set_snapshot_index(view.applied_index());
    blocked->set_modify_time(now_.value());
    return *blocked;
}

void PlanWriter::finish(schema::Plan& plan, const state::StateView& view,
                        const state::JobPtr& job) {
    plan.mutable_placement_batches()->Swap(&batches_);
    write_by_node(stops_, *plan.mutable_stops());
    write_by_node(placements_, *plan.mutable_placements());
    write_by_node(preemptions_, *plan.mutable_preemptions());
    plan.set_evaluation_id(evaluation_.id());
    plan.set_priority(evaluation_.priority());
    plan.set_view_index(view.applied_index());
    // The allocations name the version of the job that they were placed for. The job itself may be
    // large, and stays out of the log.
    if (job != nullptr) plan.set_all_at_once(job->all_at_once());
}

}  // namespace drover::scheduler
