// Reads of quotas and of their usage.
#include <array>

#include "engine/state/copied.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/quotas/quota_jobs.hpp"

namespace drover::state {
namespace {

constexpr char quota_noun[] = "Quota";

void list_quotas(const ReadContext& context) {
    schema::QuotaList& list = *context.response.mutable_quotas();
    const auto quotas = copied(context.view.tables().of<Quotas>().all());
    context.list_names(quotas, [&](const Quotas::Pointer& row) {
        if (context.query.has_list_quotas())
            *list.add_quotas() = *row;
        else
            *list.add_usages() = quota_usage(context.view.tables(), *row);
    });
}

void show_quota_usage(const ReadContext& context) {
    const auto quota = context.view.find<Quotas>(context.query.quota_usage());
    if (!quota) return refuse(context.response, Errc::not_found, "Quota not found");
    schema::QuotaUsage& usage = *context.response.mutable_quotas()->add_usages() =
        quota_usage(context.view.tables(), *quota);
    QuotaJobs jobs = quota_jobs(context.view, *quota,
                                [&](const auto& job) { return context.acl_filter.sees(job); });
    usage.mutable_users()->Swap(&jobs.users);
    usage.mutable_waiters()->Swap(&jobs.waiters);
}

constexpr Read read_usage(Query::KindCase kind, void (*answer)(const ReadContext&),
                          const google::protobuf::Descriptor* (*listed)() = nullptr) {
    return read_tables<Table::quotas, Table::namespaces, Table::allocations, Table::variables,
                       Table::host_volumes, Table::jobs, Table::deployments, Table::nodes,
                       Table::evaluations>(kind, answer, listed);
}

}  // namespace

std::span<const Read> quota_reads() {
    static constexpr std::array table{
        read_tables<Table::quotas>(Query::kListQuotas, list_quotas, rows_of<schema::QuotaSpec>),
        read_one<Quotas, &Query::quota, &schema::Response::mutable_quota, quota_noun>(
            Query::kQuota),
        read_usage(Query::kListQuotaUsages, list_quotas, rows_of<schema::QuotaSpec>),
        read_usage(Query::kQuotaUsage, show_quota_usage)};
    return table;
}

}  // namespace drover::state
