// The index of each view, and the changes that wake its blocking query. engine/views computes the
// views themselves, because they need the scheduler's rules.
#include <algorithm>
#include <array>

#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

std::vector<Table> tables_shown_by(schema::ViewQuery::Kind kind) {
    using View = schema::ViewQuery;
    using enum Table;
    switch (kind) {
        case View::OVERVIEW:
        case View::JOB:
        case View::JOBS:
        case View::NODE:
        case View::WAITS:
            return {jobs,   job_versions, job_summaries,   allocations,      evaluations,
                    nodes,  deployments,  services,        settings,         periodic_launches,
                    quotas, moves,        csi_attachments, unconfirmed_nodes};
        case View::ALLOCATION:
        case View::ALLOCATIONS:
            return {allocations, evaluations, services};
        case View::NODES:
        case View::NODE_MAP:
            return {nodes, allocations};
        case View::DEPLOYMENTS:
            return {deployments};
        case View::EVALUATIONS:
            return {evaluations};
        case View::SERVICES:
            return {services};
        case View::VARIABLES:
            return {variables};
        case View::HOST_VOLUMES:
            return {host_volumes};
        case View::CSI_VOLUMES:
        case View::CSI_PLUGINS:
            return {csi_volumes, csi_attachments, csi_nodes, jobs};
        case View::QUOTAS:
            return {quotas, allocations, variables,   host_volumes,
                    jobs,   deployments, evaluations, nodes};
        case View::MOVES:
            return {moves};
        case View::VOLUME_CLAIMS:
            return {volume_claims};
        default:
            return {node_pools, auth_methods, binding_rules};
    }
}

// Every view also depends on its caller's permissions.
std::vector<Table> tables_of_view(const ReadRequest& request) {
    std::vector<Table> tables = tables_shown_by(request.query.view().kind());
    tables.insert(tables.end(),
                  {Table::acl_policies, Table::acl_roles, Table::acl_tokens, Table::namespaces});
    return tables;
}

constexpr std::array view_read_table{
    Read{Query::kView,
         [](const ReadContext& context) {
             refuse(context.response, Errc::internal, "a view must be computed by views::answer");
         },
         [](const StateView& view, const ReadRequest& request) {
             IndexSource source;
             for (const Table table : tables_of_view(request))
                 source.index = std::max(source.index, view.table_index(table));
             return source;
         },
         [](const ReadRequest& request) {
             std::vector<WatchKey> keys;
             for (const Table table : tables_of_view(request)) keys.push_back(watch_any(table));
             return keys;
         }},
};

}  // namespace

std::span<const Read> view_reads() { return view_read_table; }

}  // namespace drover::state
