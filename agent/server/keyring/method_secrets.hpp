// Encrypts an auth method's secrets for the replicated state, and decrypts them: the client secret
// and the private key of the client assertion. Each ciphertext is bound to the method's name and to
// its field.
#pragma once

#include "agent/server/keyring/keyring.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::secrets {

// Encrypts each plain-text secret of the method with the active key.
[[nodiscard]] Result<void> seal_secrets(const KeySet& keys, schema::AclAuthMethod& method);
// Decrypts each encrypted secret of the method.
[[nodiscard]] Result<void> open_secrets(const KeySet& keys, schema::AclAuthMethod& method);

}  // namespace drover::agent::secrets
