// The kinds of objects that regions replicate from their authority, and the rules that the state
// machine, the authority's reads and the replicator share.
#pragma once

#include <string>
#include <type_traits>

#include "engine/base/result.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

// Calls `visit(kind, list, add)` in the order of replication. `list` and `add` are the accessors of
// the kind's field in schema::GlobalRows.
template <class Visit>
void for_each_global_kind(Visit&& visit) {
    using Rows = schema::GlobalRows;
    const auto one =
        [&]<class Kind>(
            Kind kind,
            const google::protobuf::RepeatedPtrField<typename Kind::Row>& (Rows::*list)() const,
            typename Kind::Row* (Rows::*add)()) { visit(kind, list, add); };
    one(Quotas{}, &Rows::quotas, &Rows::add_quotas);
    one(Namespaces{}, &Rows::namespaces, &Rows::add_namespaces);
    one(NodePools{}, &Rows::node_pools, &Rows::add_node_pools);
    one(AclPolicies{}, &Rows::policies, &Rows::add_policies);
    one(AclRoles{}, &Rows::roles, &Rows::add_roles);
    one(AclTokens{}, &Rows::tokens, &Rows::add_tokens);
    one(AuthMethods{}, &Rows::auth_methods, &Rows::add_auth_methods);
    one(BindingRules{}, &Rows::binding_rules, &Rows::add_binding_rules);
}

[[nodiscard]] constexpr bool is_name_table(Table table) {
    return table == Table::namespaces || table == Table::node_pools || table == Table::quotas;
}

// Only tokens can be local to a region.
template <class Row>
[[nodiscard]] bool is_global_row(const Row& row) {
    if constexpr (std::is_same_v<Row, schema::AclToken>) return row.global();
    return true;
}

// Converts a key to its form in schema::TableKeys.
[[nodiscard]] inline std::string key_bytes(const Uuid& key) { return key.raw(); }
[[nodiscard]] inline std::string key_bytes(std::string key) { return key; }

// Returns null if the cluster has never met another region.
[[nodiscard]] const schema::Region* region_row(const Tables& tables);
// Orders two moves of the authority. The region's name decides between concurrent ones.
[[nodiscard]] bool is_newer(const schema::Authority& one, const schema::Authority& other);

[[nodiscard]] bool is_global_change(const Tables& tables, const schema::AclChange& change);
// Fails if the entry writes a global object in a region that is not the authority.
[[nodiscard]] Result<void> check_authority(const Tables& tables, const schema::Entry& entry);

}  // namespace drover::state
