// Reads of nodes, servers and cluster-wide settings.
#include <algorithm>
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::state {
namespace {

constexpr char node[] = "node";

void list_nodes(const ReadContext& context) {
    auto& out = *context.response.mutable_nodes();
    context.response.set_next_token(list_by_id(
        context.view.tables().of<Nodes>(), context.query,
        [&context](const NodePtr& row) { return context.passes(row); },
        [&out](const NodePtr& row) { *out.add_nodes() = *row; }));
}

void list_servers(const ReadContext& context) {
    auto& out = *context.response.mutable_servers();
    for (const ServerPtr& row : context.view.servers()) *out.add_servers() = *row;
}

constexpr std::array of_nodes{
    Read{Query::kListNodes, list_nodes, index_of_all<Table::nodes>, any_of<Table::nodes>,
         rows_of<schema::Node>},
    read_one<Nodes, &Query::node, &schema::Response::mutable_node, node>(Query::kNode),
};

constexpr std::array of_cluster{
    Read{Query::kListServers, list_servers, index_of_all<Table::servers>, any_of<Table::servers>},
    Read{Query::kSchedulerConfiguration,
         [](const ReadContext& context) {
             *context.response.mutable_scheduler_configuration() =
                 effective_scheduler_configuration(context.view);
         },
         index_of_all<Table::settings>, any_of<Table::settings>},
};

}  // namespace

std::span<const Read> node_reads() { return of_nodes; }
std::span<const Read> cluster_reads() { return of_cluster; }

}  // namespace drover::state
