// Reads of quotas and of their usage.
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/quotas/quota_jobs.hpp"

namespace drover::state {
namespace {

constexpr char quota_noun[] = "Quota";
constexpr std::array usage_tables{Table::quotas,      Table::namespaces,   Table::allocations,
                                  Table::variables,   Table::host_volumes, Table::jobs,
                                  Table::deployments, Table::nodes,        Table::evaluations};

void list_quotas(const ReadContext& context) {
    std::vector<Quotas::Pointer> rows;
    for (const auto& row : context.view.tables().of<Quotas>().all()) rows.push_back(row);
    schema::QuotaList& list = *context.response.mutable_quotas();
    context.response.set_next_token(list_by_name(
        rows, context.query, [&](const auto& row) { return context.passes(row); },
        [&](const Quotas::Pointer& row) {
            if (context.query.has_list_quotas())
                *list.add_quotas() = *row;
            else
                *list.add_usages() = quota_usage(context.view.tables(), *row);
        }));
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

IndexSource index_of_usage(const StateView& view, const ReadRequest&) {
    IndexSource source;
    for (const Table table : usage_tables)
        source.index = std::max(source.index, view.table_index(table));
    return source;
}

std::vector<WatchKey> wakes_of_usage(const ReadRequest&) {
    std::vector<WatchKey> keys;
    std::ranges::transform(usage_tables, std::back_inserter(keys), watch_any);
    return keys;
}

}  // namespace

std::span<const Read> quota_reads() {
    static constexpr std::array table{
        Read{Query::kListQuotas, list_quotas, index_of_all<Table::quotas>, any_of<Table::quotas>,
             rows_of<schema::QuotaSpec>},
        read_one<Quotas, &Query::quota, &schema::Response::mutable_quota, quota_noun>(
            Query::kQuota),
        Read{Query::kListQuotaUsages, list_quotas, index_of_usage, wakes_of_usage,
             rows_of<schema::QuotaSpec>},
        Read{Query::kQuotaUsage, show_quota_usage, index_of_usage, wakes_of_usage}};
    return table;
}

}  // namespace drover::state
