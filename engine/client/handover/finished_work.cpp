#include "engine/client/handover/finished_work.hpp"

#include <algorithm>

#include "engine/schema/objects/allocation_ends.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {

FinishedWork::FinishedWork(const schema::ClientAgentRecord& stored) {
    for (const schema::FinishedWorkRecord& one : stored.finished_work()) {
        if (const auto id = Uuid::from_raw(one.allocation_id()))
            results_.push_back({*id, one.failed()});
    }
}

void FinishedWork::store(schema::ClientAgentRecord& record) const {
    for (const Outcome& result : results_) {
        schema::FinishedWorkRecord& one = *record.add_finished_work();
        one.set_allocation_id(result.allocation.raw());
        one.set_failed(result.failed);
    }
}

void FinishedWork::remember(const AllocationRunner& removed) {
    if (!removed.assignment().runs_to_completion()) return;
    const bool failed = removed.client_status() == stored_text(schema::ClientStatus::failed);
    const bool was_stopped = failed ? removed.is_orphaned()
                                    : schema::has_interrupted_task(removed.report().task_states());
    if (was_stopped) return;
    while (results_.size() >= results_max) results_.pop_front();
    results_.push_back({removed.assignment().id(), failed});
    changed_ = true;
}

std::optional<schema::Allocation> FinishedWork::report_for(const schema::Allocation& listed,
                                                           const SharedJobPtr& job,
                                                           WallTime wall) const {
    const Uuid id = Uuid::from_raw(listed.id()).value_or(Uuid{});
    const auto result = std::ranges::find(results_, id, &Outcome::allocation);
    if (result == results_.end()) return std::nullopt;
    const auto assignment = Assignment::check(std::make_shared<schema::Allocation>(listed), job);
    if (!assignment) return std::nullopt;
    schema::Allocation report = report_on(listed, result->failed ? "failed" : "complete");
    report.set_client_description("The tasks had ended before the cluster's state was restored");
    for (const std::string& name : assignment->task_names()) {
        schema::TaskState& task = *report.add_task_states();
        task.set_task(name);
        task.set_state("dead");
        task.set_failed(result->failed);
        task.set_finished_at(wall.value());
    }
    return report;
}

}  // namespace drover::client
