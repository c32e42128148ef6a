// Encrypts a variable's items for the replicated state, and decrypts them. The ciphertext is bound
// to the namespace and path, so it cannot be moved to a variable that another user may read.
#pragma once

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// Validates the operation and the items of a caller's write.
[[nodiscard]] Result<void> check_items(const schema::VariableChange& change);

// Encrypts `items` with the active key, and replaces them with `sealed` and `key_id`.
[[nodiscard]] Result<void> seal_items(const KeySet& keys, schema::Variable& variable);
// Decrypts `sealed` into `items`. Does nothing if `sealed` is empty.
[[nodiscard]] Result<void> open_items(const KeySet& keys, schema::Variable& variable);

}  // namespace drover::agent::secrets
