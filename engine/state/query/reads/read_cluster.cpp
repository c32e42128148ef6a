// Reads of nodes, servers and cluster-wide settings.
#include <array>

#include "engine/state/query/read.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::state {
namespace {

constexpr char node[] = "node";

void list_nodes(const ReadContext& context) {
    const auto wanted = [&](const NodePtr& row) { return context.passes(row); };
    context.copy_page(context.view.tables().of<Nodes>(), wanted,
                      *context.response.mutable_nodes()->mutable_nodes());
}

void list_servers(const ReadContext& context) {
    auto& out = *context.response.mutable_servers();
    for (const ServerPtr& row : context.view.servers()) *out.add_servers() = *row;
}

constexpr std::array of_nodes{
    read_tables<Table::nodes>(Query::kListNodes, list_nodes, rows_of<schema::Node>),
    read_one<Nodes, &Query::node, &schema::Response::mutable_node, node>(Query::kNode),
};

constexpr std::array of_cluster{
    read_tables<Table::servers>(Query::kListServers, list_servers),
    read_tables<Table::settings>(Query::kSchedulerConfiguration,
                                 [](const ReadContext& context) {
                                     *context.response.mutable_scheduler_configuration() =
                                         effective_scheduler_configuration(context.view);
                                 }),
};

}  // namespace

std::span<const Read> node_reads() { return of_nodes; }
std::span<const Read> cluster_reads() { return of_cluster; }

}  // namespace drover::state
