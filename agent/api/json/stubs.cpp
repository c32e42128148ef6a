#include "agent/api/json/stubs.hpp"

#include <algorithm>
#include <vector>

namespace drover::agent {
namespace {

using schema::Allocation;
using schema::JsonPrinter;

template <class Message>
void print_if(bool is_present, const Message& message, JsonPrinter& out) {
    is_present ? out.message(message) : out.raw("null");
}

void print_member_if(bool is_present, const Allocation& allocation, int field, JsonPrinter& out) {
    is_present ? out.member(allocation, field) : out.raw("null");
}

void print_counts(const schema::TaskGroupSummary& group, JsonPrinter& out) {
    out.separate().text(group.group());
    out.raw(R"(:{"Queued":)").number(group.queued());
    out.raw(R"(,"Complete":)").number(group.complete());
    out.raw(R"(,"Failed":)").number(group.failed());
    out.raw(R"(,"Running":)").number(group.running());
    out.raw(R"(,"Starting":)").number(group.starting());
    out.raw(R"(,"Lost":)").number(group.lost());
    out.raw(R"(,"Unknown":)").number(group.unknown()).raw("}");
}

void print_job_stub(const schema::Job& job, const schema::JobSummary* summary, bool meta,
                    JsonPrinter& out) {
    out.raw(R"({"ID":)").text(job.id());
    out.raw(R"(,"ParentID":)").text(job.parent_id());
    out.raw(R"(,"Name":)").text(job.name());
    out.raw(R"(,"Namespace":)").text(job.namespace_());
    out.raw(job.datacenters().empty() ? R"(,"Datacenters":null)" : R"(,"Datacenters":[)");
    for (const std::string& name : job.datacenters()) out.separate().text(name);
    out.raw(job.datacenters().empty() ? R"(,"NodePool":)" : R"(],"NodePool":)")
        .text(job.node_pool());
    print_if(job.has_multiregion(), job.multiregion(), out.raw(R"(,"Multiregion":)"));
    out.raw(R"(,"Type":)").text(job.type());
    out.raw(R"(,"Priority":)").number(job.priority());
    out.raw(R"(,"Periodic":)").boolean(job.has_periodic());
    out.raw(R"(,"ParameterizedJob":)").boolean(job.has_parameterized_job() && !job.dispatched());
    out.raw(R"(,"Stop":)").boolean(job.stop());
    out.raw(R"(,"Status":)").text(job.status());
    out.raw(R"(,"StatusDescription":)").text(job.status_description());
    out.raw(summary == nullptr ? R"(,"JobSummary":null)" : R"(,"JobSummary":)");
    if (summary != nullptr) print_summary(*summary, out);
    out.raw(R"(,"CreateIndex":)").number(job.create_index());
    out.raw(R"(,"ModifyIndex":)").number(job.modify_index());
    out.raw(R"(,"JobModifyIndex":)").number(job.job_modify_index());
    out.raw(R"(,"SubmitTime":)").number(job.submit_time());
    if (meta) out.raw(R"(,"Meta":)").member(job, schema::Job::kMetaFieldNumber);
    out.raw("}");
}

// `job` is the allocation's job version, or null if the state no longer has that version.
void print_allocation_stub(const Allocation& one, const schema::Job* job, bool resources,
                           bool task_states, JsonPrinter& out) {
    out.raw(R"({"ID":)").id(one.id());
    out.raw(R"(,"EvalID":)").id(one.eval_id());
    out.raw(R"(,"Name":)").text(one.name());
    out.raw(R"(,"Namespace":)").text(one.namespace_());
    out.raw(R"(,"NodeID":)").id(one.node_id());
    out.raw(R"(,"NodeName":)").text(one.node_name());
    out.raw(R"(,"JobID":)").text(one.job_id());
    out.raw(R"(,"JobType":)").text(job == nullptr ? std::string_view{} : job->type());
    out.raw(R"(,"JobVersion":)").number(job == nullptr ? one.job_version() : job->version());
    out.raw(R"(,"TaskGroup":)").text(one.task_group());
    if (resources)
        out.raw(R"(,"AllocatedResources":)")
            .member(one, Allocation::kAllocatedResourcesFieldNumber);
    out.raw(R"(,"DesiredStatus":)").text(one.desired_status());
    out.raw(R"(,"DesiredDescription":)").text(one.desired_description());
    out.raw(R"(,"DesiredTransition":)").message(one.desired_transition());
    out.raw(R"(,"ClientStatus":)").text(one.client_status());
    out.raw(R"(,"ClientDescription":)").text(one.client_description());
    print_member_if(task_states && !one.task_states().empty(), one,
                    Allocation::kTaskStatesFieldNumber, out.raw(R"(,"TaskStates":)"));
    print_if(one.has_deployment_status(), one.deployment_status(),
             out.raw(R"(,"DeploymentStatus":)"));
    out.raw(R"(,"FollowupEvalID":)").id(one.followup_eval_id());
    out.raw(R"(,"NextAllocation":)").id(one.next_allocation());
    print_if(one.has_reschedule_tracker(), one.reschedule_tracker(),
             out.raw(R"(,"RescheduleTracker":)"));
    print_member_if(!one.preempted_allocations().empty(), one,
                    Allocation::kPreemptedAllocationsFieldNumber,
                    out.raw(R"(,"PreemptedAllocations":)"));
    out.raw(R"(,"PreemptedByAllocation":)").id(one.preempted_by_allocation());
    out.raw(R"(,"CreateIndex":)").number(one.create_index());
    out.raw(R"(,"ModifyIndex":)").number(one.modify_index());
    out.raw(R"(,"CreateTime":)").number(one.create_time());
    out.raw(R"(,"ModifyTime":)").number(one.modify_time()).raw("}");
}

}  // namespace

void print_summary(const schema::JobSummary& summary, JsonPrinter& out) {
    std::vector<const schema::TaskGroupSummary*> groups{summary.summary().pointer_begin(),
                                                        summary.summary().pointer_end()};
    const auto name_of = [](const auto* group) { return std::string_view{group->group()}; };
    if (!std::ranges::is_sorted(groups, {}, name_of)) std::ranges::stable_sort(groups, {}, name_of);
    out.raw(R"({"JobID":)").text(summary.job_id());
    out.raw(R"(,"Namespace":)").text(summary.namespace_()).raw(R"(,"Summary":{)");
    for (const auto* group : groups) print_counts(*group, out);
    out.raw(R"(},"Children":{"Pending":)").number(summary.children().pending());
    out.raw(R"(,"Running":)").number(summary.children().running());
    out.raw(R"(,"Dead":)").number(summary.children().dead());
    out.raw(R"(},"CreateIndex":)").number(summary.create_index());
    out.raw(R"(,"ModifyIndex":)").number(summary.modify_index()).raw("}");
}

void print_listed_job(const schema::JobList& list, int row, bool meta, JsonPrinter& out) {
    print_job_stub(list.jobs(row), row < list.summaries_size() ? &list.summaries(row) : nullptr,
                   meta, out);
}

JobsOfAllocations::JobsOfAllocations(const schema::AllocationList& list) {
    for (const auto& job : list.jobs())
        jobs_[{job.create_index(), job.version(), job.namespace_(), job.id()}] = &job;
}

const schema::Job* JobsOfAllocations::of(const Allocation& allocation) const {
    if (allocation.has_job()) return &allocation.job();
    const auto found = jobs_.find({allocation.job_create_index(), allocation.job_version(),
                                   allocation.namespace_(), allocation.job_id()});
    return found == jobs_.end() ? nullptr : found->second;
}

void print_allocation_stubs(const schema::AllocationList& list, bool resources, bool task_states,
                            JsonPrinter& out) {
    const JobsOfAllocations jobs{list};
    for (const Allocation& one : list.allocations())
        print_allocation_stub(one, jobs.of(one), resources, task_states, out.separate());
}

schema::JsonValue allocation_stub(const Allocation& allocation, bool task_states) {
    JsonPrinter out;
    print_allocation_stub(allocation, &allocation.job(), false, task_states, out);
    return schema::parse_json(out.take(), {.bytes = SIZE_MAX}).value();
}

}  // namespace drover::agent
