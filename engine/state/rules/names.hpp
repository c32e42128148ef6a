// Node pools and namespaces: what jobs and nodes name. They are objects since level 2; below it any
// name will do. Those that are built in are there without an entry, so that neither a digest nor a
// snapshot knows of them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/state/tables.hpp"
#include "engine/state/writer.hpp"

namespace drover::state {

inline constexpr std::string_view default_name = "default";  // of a pool and of a namespace
inline constexpr std::string_view all_nodes = "all";         // the pool that every node is in

[[nodiscard]] bool is_built_in_pool(std::string_view name);

// Null where there is none.
[[nodiscard]] NodePoolPtr find_node_pool(const Tables& tables, const std::string& name);
[[nodiscard]] NamespacePtr find_namespace(const Tables& tables, const std::string& name);
// In the order of their names.
[[nodiscard]] std::vector<NodePoolPtr> all_node_pools(const Tables& tables);
[[nodiscard]] std::vector<NamespacePtr> all_namespaces(const Tables& tables);

// Whether nodes and jobs may name it. An empty name stands for the default.
[[nodiscard]] bool may_name_pool(const Tables& tables, const std::string& name);
// Refused where the job's namespace or its pool does not exist.
[[nodiscard]] Result<void> check_names(const Tables& tables, const schema::Job& job);

// Fails while something uses the namespace, pool or quota. Other rows are never in use.
[[nodiscard]] Result<void> check_name_unused(const Tables& tables, Table table,
                                             const std::string& name);

// Whatever is named by what came before level 2 exists from then on.
void adopt_names(TableWriter& write);

}  // namespace drover::state
