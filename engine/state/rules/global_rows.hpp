// The rules for replicated objects that the state machine, the authority's reads and the replicator
// share.
#pragma once

#include <string>
#include <type_traits>

#include "engine/base/result.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/global_kinds.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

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
