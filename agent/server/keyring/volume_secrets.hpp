// The cipher for the secrets and mount flags of CSI volumes.
#pragma once

#include "agent/server/keyring/keyring.hpp"
#include "engine/state/rules/sealed_volumes.hpp"

namespace drover::agent::secrets {

// Encrypts what is in plain text with the active key.
[[nodiscard]] Result<void> seal_secrets(const KeySet& keys, schema::CsiVolume& volume);
[[nodiscard]] Result<void> open_secrets(const KeySet& keys, schema::CsiVolume& volume);
[[nodiscard]] Result<void> open_secrets(const KeySet& keys, schema::CsiWork& work);

}  // namespace drover::agent::secrets
