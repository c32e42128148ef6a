// Reads of scaling policies and of a job's scale status.
#include <array>
#include <string_view>

#include "engine/state/query/read.hpp"
#include "engine/state/query/scale_status.hpp"

namespace drover::state {
namespace {

void show_scale(const ReadContext& context) {
    const JobPtr job = context.view.job(context.job(context.query.job_scale()));
    if (!job) return refuse(context.response, Errc::not_found, "job not found");
    *context.response.mutable_job_scale() = scale_status(context.view, *job);
}

// The type is matched by prefix, so "vertical" selects both vertical types.
void list_policies(const ReadContext& context) {
    const schema::ListScalingPolicies& options = context.query.list_scaling_policies();
    const auto wanted = [&](const ScalingPolicyPtr& row) {
        return context.selects(target_of(*row, "Namespace")) &&
               (options.job_id().empty() || target_of(*row, "Job") == options.job_id()) &&
               row->type().starts_with(options.type()) && context.acl_filter.sees(*row);
    };
    context.copy_page(context.view.scaling_policies(), wanted,
                      *context.response.mutable_scaling_policies()->mutable_policies());
}

void show_policy(const ReadContext& context) {
    const auto row = context.view.scaling_policy(to_uuid(context.query.scaling_policy()));
    if (!row) return refuse(context.response, Errc::not_found, "policy not found");
    *context.response.mutable_scaling_policy() = *row;
}

// Policies are derived from jobs. A query cannot tell which job a policy ID belongs to, so it
// watches all jobs.
constexpr std::array scaling_read_table{
    Read{Query::kJobScale, show_scale,
         [](const StateView& view, const ReadRequest& question) -> IndexSource {
             const JobPtr job = view.job(question.job(question.query.job_scale()));
             if (job) return {scale_status_index(view, *job)};
             return of_table(view, Table::jobs);
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             const JobKey key = question.job(question.query.job_scale());
             return {watch_row(Table::jobs, key), watch_row(Table::scaling_events, key),
                     watch_of_job(Table::allocations, key)};
         }},
    read_tables<Table::jobs>(Query::kListScalingPolicies, list_policies),
    Read{Query::kScalingPolicy, show_policy,
         [](const StateView& view, const ReadRequest& question) {
             return of_row(view, Table::jobs,
                           view.scaling_policy(to_uuid(question.query.scaling_policy())));
         },
         [](const ReadRequest&) -> std::vector<WatchKey> { return {watch_any(Table::jobs)}; }},
};

}  // namespace

std::span<const Read> scaling_reads() { return scaling_read_table; }

}  // namespace drover::state
