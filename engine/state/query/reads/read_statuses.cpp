// Lists jobs with their allocations and latest deployment, most recently modified first.
#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <tuple>

#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

// A job's sort key in the list: its modify index, namespace and ID.
using Rank = std::tuple<std::uint64_t, std::string_view, std::string_view>;

Rank rank_of(const JobPtr& job) { return {job->modify_index(), job->namespace_(), job->id()}; }

// A page token is a plain modify index, because Nomad's web UI does arithmetic on it. It is
// "index.namespace.id" only if a page ends between jobs with the same modify index.
std::string token_between(const JobPtr& last, const JobPtr& next) {
    const std::string index = std::to_string(next->modify_index());
    if (last->modify_index() != next->modify_index()) return index;
    return index + '.' + next->namespace_() + '.' + next->id();
}

std::optional<Rank> rank_in(std::string_view token, bool oldest_first) {
    std::uint64_t index = 0;
    const auto [stop, error] = std::from_chars(token.data(), token.data() + token.size(), index);
    if (error != std::errc{}) return std::nullopt;
    token.remove_prefix(static_cast<std::size_t>(stop - token.data()));
    if (token.empty()) return Rank{index, oldest_first ? "" : "\xff", ""};
    const std::size_t dot = token.find('.', 1);
    if (token.front() != '.' || dot == std::string_view::npos) return std::nullopt;
    return Rank{index, token.substr(1, dot - 1), token.substr(dot + 1)};
}

std::vector<JobPtr> jobs_asked_for(const ReadContext& context) {
    const schema::JobStatusQuery& options = context.query.job_statuses();
    std::vector<JobPtr> jobs;
    const auto offer = [&](const JobPtr& job) {
        if (!job || !context.selects(job->namespace_())) return;
        if (!options.include_children() && !job->parent_id().empty()) return;
        if (job->id().starts_with(context.query.prefix()) && context.passes(job) &&
            context.acl_filter.may_read_jobs(job->namespace_()))
            jobs.push_back(job);
    };
    std::set<JobKey> named;
    for (const auto& name : options.jobs()) named.insert({name.namespace_(), name.id()});
    for (const JobKey& key : named) offer(context.view.job(key));
    if (!named.empty()) return jobs;
    for (const JobPtr& job : context.view.jobs()) offer(job);
    return jobs;
}

void show_briefly(const AllocationRow& row, schema::Allocation& out) {
    out.set_id(row.id.raw());
    out.set_node_id(row.node_id.raw());
    out.set_task_group(std::string{row.body.task_group()});
    out.set_client_status(std::string{row.body.client_status()});
    out.set_job_version(row.job->version());
    out.set_followup_eval_id(std::string{row.body.followup_eval_id()});
    if (row.body.has_deployment_status())
        *out.mutable_deployment_status() = row.body.deployment_status();
    for (const schema::TaskState& task : row.body.task_states()) {
        if (!task.paused().empty()) out.add_task_states()->set_paused(task.paused());
    }
}

void show_status(const StateView& view, const schema::Job& job, schema::JobStatus& out) {
    Query as_in_lists;
    as_in_lists.mutable_job_stubs();
    schema::Job& stub = *out.mutable_job();
    copy_job(job, as_in_lists, stub);
    for (const auto& group : job.task_groups()) stub.add_task_groups()->set_count(group.count());
    for (const auto& pair : job.meta()) {
        if (pair.key() == "pack.name") *stub.add_meta() = pair;
    }
    const JobKey key{job.namespace_(), job.id()};
    if (job.has_periodic() || job.has_parameterized_job()) {
        const std::string prefix = job.id() + '/';
        for (const JobPtr& child : view.jobs_from({key.namespace_, prefix})) {
            if (child->namespace_() != key.namespace_ || !child->id().starts_with(prefix)) break;
            if (child->parent_id() == job.id()) out.add_child_statuses(child->status());
        }
    }
    // A dispatched job inherits its parent's `parameterized` block, which must not be shown.
    if (job.dispatched()) stub.clear_parameterized_job();
    for (const AllocationPtr& row : view.allocations_of(key))
        show_briefly(*row, *out.add_allocations());
    if (const DeploymentPtr deployment = view.latest_deployment(key))
        *out.mutable_latest_deployment() = *deployment;
}

void list_statuses(const ReadContext& context) {
    const bool oldest_first = context.query.reverse();
    const auto precedes = [oldest_first](const Rank& a, const Rank& b) {
        return oldest_first ? a < b : b < a;
    };
    const auto first = rank_in(context.query.next_token(), oldest_first);
    if (!first && !context.query.next_token().empty()) {
        return refuse(context.response, Errc::invalid_argument,
                      "next_token is not of this list: give its X-Nomad-NextToken");
    }
    std::vector<JobPtr> jobs = jobs_asked_for(context);
    if (first)
        std::erase_if(jobs, [&](const JobPtr& job) { return precedes(rank_of(job), *first); });
    std::ranges::sort(jobs, precedes, rank_of);
    const auto page = static_cast<std::size_t>(std::max(context.query.per_page(), 0));
    if (page != 0 && page < jobs.size()) {
        context.response.set_next_token(token_between(jobs[page - 1], jobs[page]));
        jobs.resize(page);
    }
    auto& out = *context.response.mutable_job_statuses();
    for (const JobPtr& job : jobs) show_status(context.view, *job, *out.add_statuses());
}

constexpr std::array status_read_table{
    read_tables<Table::jobs, Table::allocations, Table::deployments>(
        Query::kJobStatuses, list_statuses, rows_of<schema::Job>),
};

}  // namespace

std::span<const Read> status_reads() { return status_read_table; }

}  // namespace drover::state
