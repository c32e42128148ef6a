// Reads of node pools, their nodes and jobs, and namespaces. Built-in pools and namespaces are not
// stored.
#include <array>

#include "engine/state/query/job_list.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

void list_pools(const ReadContext& context) {
    auto& out = *context.response.mutable_node_pools();
    context.list_names(all_node_pools(context.view.tables()),
                       [&out](const NodePoolPtr& row) { *out.add_pools() = *row; });
}

void list_namespaces(const ReadContext& context) {
    auto& out = *context.response.mutable_namespaces();
    context.list_names(all_namespaces(context.view.tables()),
                       [&out](const NamespacePtr& row) { *out.add_namespaces() = *row; });
}

// If the pool does not exist, sets a "not found" error on the response and returns null.
NodePoolPtr existing_pool(const ReadContext& context, const std::string& name) {
    NodePoolPtr pool = find_node_pool(context.view.tables(), name);
    if (!pool) refuse(context.response, Errc::not_found, "node pool not found");
    return pool;
}

void show_pool(const ReadContext& context) {
    const NodePoolPtr pool = existing_pool(context, context.query.node_pool());
    if (pool) *context.response.mutable_node_pool() = *pool;
}

void show_namespace(const ReadContext& context) {
    const NamespacePtr row = find_namespace(context.view.tables(), context.query.namespace_());
    if (!row) return refuse(context.response, Errc::not_found, "Namespace not found");
    *context.response.mutable_namespace_() = *row;
}

void list_nodes_of_pool(const ReadContext& context) {
    const std::string& pool = context.query.node_pool_nodes();
    if (!existing_pool(context, pool)) return;
    const auto is_in = [&](const NodePtr& row) {
        return (pool == all_nodes || row->node_pool() == pool) && context.passes(row);
    };
    context.copy_page(context.view.tables().of<Nodes>(), is_in,
                      *context.response.mutable_nodes()->mutable_nodes());
}

// Lists the jobs that name the pool. For the pool `all`, these are the jobs that may use every
// node.
void list_jobs_of_pool(const ReadContext& context) {
    const std::string& pool = context.query.node_pool_jobs();
    if (!existing_pool(context, pool)) return;
    JobListWriter out{context};
    context.response.set_next_token(list_of_jobs(
        context.view, context.namespace_, context.query,
        [&](const JobPtr& row) { return row->node_pool() == pool && context.passes(row); },
        [&](const JobKey& key, const Jobs::Stored& row) { out.add(key, row); }));
}

constexpr std::array name_read_table{
    read_tables<Table::node_pools>(Query::kListNodePools, list_pools, rows_of<schema::NodePool>),
    Read{Query::kNodePool, show_pool,
         [](const StateView& view, const ReadRequest& question) {
             return of_row(view, Table::node_pools,
                           find_node_pool(view.tables(), question.query.node_pool()));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_row(Table::node_pools, question.query.node_pool())};
         }},
    read_tables<Table::nodes, Table::node_pools>(Query::kNodePoolNodes, list_nodes_of_pool,
                                                 rows_of<schema::Node>),
    read_tables<Table::jobs, Table::job_summaries, Table::node_pools>(
        Query::kNodePoolJobs, list_jobs_of_pool, rows_of<schema::Job>),
    read_tables<Table::namespaces>(Query::kListNamespaces, list_namespaces,
                                   rows_of<schema::Namespace>),
    Read{Query::kNamespace, show_namespace,
         [](const StateView& view, const ReadRequest& question) {
             return of_row(view, Table::namespaces,
                           find_namespace(view.tables(), question.query.namespace_()));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_row(Table::namespaces, question.query.namespace_())};
         }},
};

}  // namespace

std::span<const Read> name_reads() { return name_read_table; }

}  // namespace drover::state
