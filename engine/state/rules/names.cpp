// See names.hpp.
#include "engine/state/rules/names.hpp"

#include <algorithm>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/state/features.hpp"

namespace drover::state {
namespace {

template <class Row>
std::shared_ptr<Row> make_row(std::string_view name, std::string_view description,
                              std::uint64_t index) {
    auto row = std::make_shared<Row>();
    row->set_name(std::string{name});
    row->set_description(std::string{description});
    row->set_create_index(index);
    row->set_modify_index(index);
    return row;
}

NodePoolPtr built_in_pool(std::string_view name) {
    const bool all = name == all_nodes;
    return make_row<schema::NodePool>(
        name, all ? "Node pool with all nodes in the cluster." : "Default node pool.", 1);
}

NamespacePtr built_in_namespace() {
    return make_row<schema::Namespace>(default_name, "Default shared namespace", 1);
}

template <class Pointer, class Tree>
Pointer row_or_null(const Tree& tree, const std::string& name) {
    const auto* row = tree.find(name);
    return row != nullptr ? Pointer{*row} : nullptr;
}

template <class Pointer, class Tree>
std::vector<Pointer> in_order(const Tree& tree, std::vector<Pointer> rows) {
    for (const Pointer& row : tree.all()) rows.push_back(row);
    std::ranges::sort(rows, {},
                      [](const Pointer& row) -> const std::string& { return row->name(); });
    return rows;
}

bool are_objects(const Tables& tables) {
    return effective_level(tables.feature_level) >= names_level;
}

bool is_default(const std::string& name) { return name.empty() || name == default_name; }

}  // namespace

bool is_built_in_pool(std::string_view name) { return name == default_name || name == all_nodes; }

NodePoolPtr find_node_pool(const Tables& tables, const std::string& name) {
    if (is_built_in_pool(name)) return built_in_pool(name);
    return row_or_null<NodePoolPtr>(tables.of<NodePools>(), name);
}

NamespacePtr find_namespace(const Tables& tables, const std::string& name) {
    auto stored = row_or_null<NamespacePtr>(tables.of<Namespaces>(), name);
    return !stored && name == default_name ? built_in_namespace() : stored;
}

std::vector<NodePoolPtr> all_node_pools(const Tables& tables) {
    return in_order<NodePoolPtr>(tables.of<NodePools>(),
                                 {built_in_pool(all_nodes), built_in_pool(default_name)});
}

std::vector<NamespacePtr> all_namespaces(const Tables& tables) {
    std::vector<NamespacePtr> unchanged;
    if (!tables.of<Namespaces>().contains(std::string{default_name})) {
        unchanged.push_back(built_in_namespace());
    }
    return in_order(tables.of<Namespaces>(), std::move(unchanged));
}

bool may_name_pool(const Tables& tables, const std::string& name) {
    return !are_objects(tables) || is_default(name) || name == all_nodes ||
           tables.of<NodePools>().contains(name);
}

Result<void> check_names(const Tables& tables, const schema::Job& job) {
    if (!may_name_pool(tables, job.node_pool())) {
        return fail(Errc::conflict, "job " + quoted(job.id()) + " is for node pool " +
                                        quoted(job.node_pool()) +
                                        ", which does not exist: create it with `drover node pool "
                                        "apply`, or name another one as job.node_pool");
    }
    const std::string& space = job.namespace_();
    if (!are_objects(tables) || is_default(space) || tables.of<Namespaces>().contains(space))
        return {};
    return fail(Errc::conflict, "job " + quoted(job.id()) + " is for namespace " + quoted(space) +
                                    ", which does not exist: create it with `drover namespace "
                                    "apply`, or name another one as job.namespace");
}

void adopt_names(TableWriter& write) {
    std::set<std::string> pools;
    std::set<std::string> spaces;
    for (const NodePtr& node : write.tables().of<Nodes>().all()) pools.insert(node->node_pool());
    for (const JobPtr& job : write.tables().of<Jobs>().all()) {
        pools.insert(job->node_pool());
        spaces.insert(job->namespace_());
    }
    for (const std::string& name : pools) {
        if (may_name_pool(write.tables(), name)) continue;
        write.put<NodePools>(make_row<schema::NodePool>(name, "", write.index()));
    }
    for (const std::string& name : spaces) {
        if (is_default(name) || write.tables().of<Namespaces>().contains(name)) continue;
        write.put<Namespaces>(make_row<schema::Namespace>(name, "", write.index()));
    }
}

}  // namespace drover::state
