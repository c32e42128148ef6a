// Reconciles the node's allocations with the list that the servers send.
#include <tuple>

#include "engine/base/sometimes.hpp"
#include "engine/client/core/core.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

// Identifies the version of a job that an allocation was placed for.
using JobName = std::tuple<std::string, std::string, std::uint64_t, std::uint64_t>;

JobName version_name_of(const schema::Job& job) {
    return {job.namespace_(), job.id(), job.create_index(), job.version()};
}
JobName name_of_job(const schema::Allocation& allocation) {
    return {allocation.namespace_(), allocation.job_id(), allocation.job_create_index(),
            allocation.job_version()};
}

// The jobs in an allocation list. Each is converted to a SharedJob on first use.
class ListedJobs {
public:
    ListedJobs(const schema::AllocationList& list, const JobStore& shelf) : shelf_{shelf} {
        for (const auto& job : list.jobs()) listed_[version_name_of(job)] = &job;
    }

    // Returns null if the servers did not send the allocation's job.
    SharedJobPtr of(const schema::Allocation& allocation) {
        if (allocation.has_job())
            return shelf_.known(std::make_shared<const SharedJob>(allocation.job()));
        const JobName name = name_of_job(allocation);
        SharedJobPtr& job = made_[name];
        const auto listed = listed_.find(name);
        if (!job && listed != listed_.end())
            job = shelf_.known(std::make_shared<const SharedJob>(*listed->second));
        return job;
    }

private:
    const JobStore& shelf_;
    std::map<JobName, const schema::Job*> listed_;
    std::map<JobName, SharedJobPtr> made_;
};

// A received list is always newer than the local state, even if its indexes are lower or equal: a
// snapshot may have been restored on servers whose log indexes started again.
bool is_changed(const schema::Allocation& allocation, const AllocationRunner& runner) {
    const Assignment& known = runner.assignment();
    return allocation.alloc_modify_index() != known.modify_index() ||
           (desired_status_of(allocation) == schema::DesiredStatus::run) != known.wants_run();
}

// With stop_on_client_after, the replacement of a lost allocation waits for this node's report. The
// status stays "lost", because "complete" would count as finished work.
std::optional<schema::Allocation> absence_report(const schema::Allocation& allocation,
                                                 const SharedJobPtr& job) {
    const auto group = job ? job->group(allocation.task_group()) : std::nullopt;
    if (!group || !schema::stop_on_client_after(*group) || allocation.desired_transition().fenced())
        return std::nullopt;
    SOMETIMES("client.lost_allocation_absent");
    std::map<std::string, schema::TaskState> tasks;
    for (const schema::Task& task : group->tasks()) tasks[task.name()].set_task(task.name());
    for (const schema::TaskState& task : allocation.task_states()) tasks[task.task()] = task;
    schema::Allocation report = report_on(allocation, "lost");
    for (auto& [name, task] : tasks) {
        task.set_state("dead");
        task.set_failed(true);
        *report.add_task_states() = std::move(task);
    }
    return report;
}

// Whether the allocation is newer than the servers' state, because their disks were rolled back.
bool is_ahead_of(const schema::AllocationList& list, const AllocationRunner& runner) {
    return list.has_origin() &&
           runner.assignment().allocation()->create_index() > list.origin().applied_index();
}

// Gives a runner the servers' version of its allocation.
void reconcile_runner(AllocationRunner& runner, const schema::Allocation& allocation,
                      ListedJobs& jobs, RunnerTable& runners, ReportBatch& reports, Turn& turn) {
    const Uuid id = runner.assignment().id();
    if (runner.is_orphaned()) runners.edit(id)->adopt(turn);
    // Most allocations are unchanged, so compare indexes before copying an allocation.
    if (allocation.alloc_modify_index() < runner.assignment().modify_index()) reports.count_anew();
    if (!runner.is_quarantined() && is_changed(allocation, runner))
        runners.update(runner, allocation, jobs.of(allocation), turn);
    if (runner.servers_reached(allocation.client_status(), turn)) runners.touch(id);
    AllocationServices* const services = runner.services();
    if (services != nullptr && services->servers_have_sequence(allocation.service_sequence()))
        runners.touch(id);
    if (runner.lives_by_mistake()) reports.withdraw(id);
}

}  // namespace

void Client::Core::drop_unlisted(const schema::AllocationList& list, Turn& turn) {
    // Nomad may have placed an allocation after its snapshot, and would want it on the way back.
    bool keeps_unlisted = false;
    for (auto& [id, runner] : runners_) {
        if (listed_.contains(id)) continue;
        const bool is_taken_over =
            list.is_held() && ownership_.state_replaced() && !runner.tasks().all_dead();
        // One that has not started may wait for a predecessor, which no list names any more.
        const bool has_started = std::ranges::any_of(
            runner.tasks(), [](const auto& task) { return task.second.attempt() != 0; });
        if (is_taken_over && !has_started) SOMETIMES("client.unlisted_before_its_start");
        if (is_taken_over && has_started) {
            turn.report(Severity::warning, "the snapshot lacks allocation " + id.text() +
                                               ", which is stopped after the release");
            takeover_.note_unlisted(id);
            keeps_unlisted = true;
            continue;
        }
        const CrashScope scope{*config_, id};
        runner.drop(ownership_.state_replaced() || is_ahead_of(list, runner), turn);
        runners_.touch(id);
    }
    listed_.forget_unlisted(reports_);
    if (ownership_.state_replaced()) {
        // The restored state may lack acknowledged updates, and its indexes belong to another log.
        reports_.count_anew();
        reports_.repeat(turn.now);
    }
    if (!keeps_unlisted) ownership_.note_complete_list();
}

void Client::Core::take_list(const schema::AllocationList& list, Turn& turn) {
    const auto published = takeover_.attributes();
    const bool is_restored = list.has_origin() && ownership_.learn(list.origin());
    const bool frees_allocations = takeover_.begin_list(list);
    reconcile_list(list, turn);
    if (frees_allocations) watch_.forget_index();
    // An import has replaced the node's row with the one that Nomad had.
    if ((is_restored && list.is_held()) || takeover_.attributes() != published)
        registration_.renew(turn.now);
}

void Client::Core::reconcile_list(const schema::AllocationList& list, Turn& turn) {
    ListedJobs jobs{list, runners_.jobs()};
    // A delta does not say what a restore has dropped, and that must stop before anything starts.
    if (list.changes_only() && ownership_.state_replaced()) return watch_.forget_index();
    const bool has_outdated_volumes =
        ownership_.state_replaced() && !list.unchanged_volumes().empty();
    if (!volumes_.take_list(list) || has_outdated_volumes) watch_.forget_index();
    csi_.take_work(list.csi(), turn);
    const ListedAllocations::Received received = listed_.begin_list(list);
    // Stop unlisted allocations first, so that their replacements find free resources.
    if (!list.changes_only()) drop_unlisted(list, turn);
    // The delta does not match the allocations that this agent knows, so request a complete list.
    if (list.changes_only() && listed_.size() != list.total()) watch_.forget_index();
    for (const auto& [id, allocation] : received) {
        AllocationRunner* const runner = runners_.find(id);
        if (runner == nullptr) continue;
        const CrashScope scope{*config_, id};
        if (runner->is_removed() && !is_terminal(client_status_of(*allocation)))
            listed_.note_revived(id);
        reconcile_runner(*runner, *allocation, jobs, runners_, reports_, turn);
    }
    for (const auto& [id, allocation] : received) {
        if (runners_.contains(id) || listed_.is_refused(id)) continue;
        if (client_status_of(*allocation) == schema::ClientStatus::lost) {
            if (const auto report = absence_report(*allocation, jobs.of(*allocation)))
                listed_.refuse(id, *report, reports_, turn.now);
        }
        // The servers know that this allocation has ended, and the node holds nothing of it.
        if (is_terminal(client_status_of(*allocation))) continue;
        if (listed_.was_collected(id)) {
            watch_.forget_index();  // the complete list shows whether it is wanted again
            continue;
        }
        if (takeover_.withholds(id, *allocation)) {
            turn.report(Severity::error, "Nomad's state.db lacks allocation " + id.text() +
                                             ", which the servers list as running; see `drover "
                                             "operator migrate status`");
            continue;
        }
        const CrashScope scope{*config_, id};
        add(id, *allocation, jobs.of(*allocation), turn);
    }
    listed_.end_list();
    for (const Uuid& id : runners_.touched()) {
        if (const auto* runner = runners_.find(id)) csi_.mounts().observe(*runner);
    }
    gate_.take_list(list, runners_.all());
    if (!list.changes_only()) confirmation_.take_list(list, csi_.mounts());
    for (const auto& [id, allocation] : received) {
        const CrashScope scope{*config_, id};
        reports_.servers_believe(*allocation, watch_.index(), turn.now);
    }
    // Only the list has shown which ends the servers have forgotten.
    limit_ended(runners_, retention(), turn);
    reports_.allow();
}

void Client::Core::add(const Uuid& id, const schema::Allocation& allocation, SharedJobPtr job,
                       Turn& turn) {
    const auto refuse = [&](const std::string& reason) {
        turn.report(Severity::error, "allocation " + allocation.name() + " refused: " + reason);
        schema::Allocation failure = report_on(allocation, "failed");
        failure.set_client_description("Failed to add the allocation to its node: " + reason);
        listed_.refuse(id, failure, reports_, turn.now);
    };
    if (const auto result = finished_.report_for(allocation, job, turn.wall))
        return listed_.refuse(id, *result, reports_, turn.now);
    const std::string problem = disk_.problem(journal_);
    if (!problem.empty() && desired_status_of(allocation) == schema::DesiredStatus::run)
        return refuse(problem);
    if (const auto crashed = quarantine::crash_reason(*config_, id)) {
        records::StoredAllocation original;
        *original.record.mutable_allocation() = allocation;
        original.job = std::move(job);
        const records::StoredAllocation stand_in = quarantine::stand_in(id, original, *crashed);
        AllocationRunner& runner = runners_.add_stand_in(stand_in, turn);
        restore_volume_use(runner, stand_in.record.allocation());
        return runners_.recover(runner, turn);
    }
    auto assignment =
        Assignment::check(std::make_shared<const schema::Allocation>(allocation), std::move(job));
    if (!assignment) return refuse(assignment.error().message);
    garbage_.spare(id);
    volumes_.add_user(id, allocation);
    csi_.add_allocation(*assignment, *config_);
    if (auto* const services = runners_.add(std::move(*assignment), turn).services())
        services->servers_have_sequence(allocation.service_sequence());
}

}  // namespace drover::client
