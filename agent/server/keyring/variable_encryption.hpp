// The items of a variable, encrypted for the replicated state and back. They are bound to their
// namespace and path, so that they cannot be moved to a variable that somebody else may read.
#pragma once

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// What a caller may write: the operation, and its items.
[[nodiscard]] Result<void> check_items(const schema::VariableChange& change);

// Replaces `items` by `sealed` and `key_id`, with the active key.
[[nodiscard]] Result<void> seal_items(const KeySet& keys, schema::Variable& variable);
// The reverse. A variable without sealed items gets none.
[[nodiscard]] Result<void> open_items(const KeySet& keys, schema::Variable& variable);

}  // namespace drover::agent::secrets
