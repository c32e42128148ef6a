#include "engine/migration/job_rows.hpp"

#include "engine/state/borrowed_view.hpp"
#include "engine/state/rules/children.hpp"

namespace drover::migration {
namespace {

void count_allocation(schema::TaskGroupSummary& group, state::ClientStatus status) {
    using enum state::ClientStatus;
    if (status == pending) group.set_starting(group.starting() + 1);
    if (status == running) group.set_running(group.running() + 1);
    if (status == complete) group.set_complete(group.complete() + 1);
    if (status == failed) group.set_failed(group.failed() + 1);
    if (status == lost) group.set_lost(group.lost() + 1);
    if (status == unknown) group.set_unknown(group.unknown() + 1);
}

// The next evaluation of the job says how many allocations are queued.
void complete_summary(const state::Tables& tables, state::TableWriter& write,
                      const schema::Job& job) {
    const state::JobKey key = state::key_of(job);
    const state::StateView view = state::borrowed_view(tables);
    const state::JobSummaryPtr stored = view.job_summary(key);
    std::map<std::string, schema::TaskGroupSummary, std::less<>> groups;
    for (const schema::TaskGroup& group : job.task_groups())
        groups[group.name()].set_group(group.name());
    const auto row = std::make_shared<schema::JobSummary>(stored ? *stored : schema::JobSummary{});
    for (const schema::TaskGroupSummary& group : row->summary()) groups.erase(group.group());
    if (stored && groups.empty()) return;
    for (const state::AllocationPtr& one : view.allocations_of(key)) {
        if (const auto group = groups.find(one->body.task_group()); group != groups.end())
            count_allocation(group->second, one->client_status);
    }
    for (const schema::TaskGroupSummary& group : row->summary()) groups[group.group()] = group;
    row->clear_summary();
    for (auto& [name, group] : groups) *row->add_summary() = std::move(group);
    row->set_namespace_(key.namespace_);
    row->set_job_id(key.id);
    row->set_modify_index(write.index());
    if (!stored) row->set_create_index(job.create_index());
    if (!stored && (job.has_periodic() || job.has_parameterized_job()))
        *row->mutable_children() = state::count_children(tables, key);
    write.put<state::JobSummaries>(row);
}

template <class Kind>
std::vector<typename Kind::Pointer> rows_of(const state::Tables& tables) {
    std::vector<typename Kind::Pointer> rows;
    for (const auto& row : tables.of<Kind>().all()) rows.push_back(row);
    return rows;
}

}  // namespace

void complete_job_rows(const state::Tables& tables, state::TableWriter& write) {
    using namespace state;
    for (const JobPtr& job : rows_of<Jobs>(tables)) {
        if (!tables.of<JobVersions>().contains(JobVersions::key(*job))) write.put<JobVersions>(job);
        complete_summary(tables, write, *job);
    }
    for (const JobSummaryPtr& summary : rows_of<JobSummaries>(tables)) {
        const JobKey key = JobSummaries::key(*summary);
        if (!tables.of<Jobs>().contains(key)) write.erase<JobSummaries>(key);
    }
    for (const JobPtr& version : rows_of<JobVersions>(tables)) {
        const auto* const job = tables.of<Jobs>().find(Jobs::key(*version));
        if (job == nullptr || (*job)->version() < version->version())
            write.erase<JobVersions>(JobVersions::key(*version));
    }
}

}  // namespace drover::migration
