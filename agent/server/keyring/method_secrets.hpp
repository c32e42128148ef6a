// Encrypts an auth method's secrets for the replicated state, and decrypts them: the client secret
// and the private key of the client assertion. Each ciphertext is bound to the method's name and to
// its field.
#pragma once

#include "agent/server/keyring/keyring.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::secrets {

// The value "redacted" does not count as a secret: it tells the leader to keep the stored one.
[[nodiscard]] bool has_plain_secrets(const schema::AclAuthMethod& method);
[[nodiscard]] bool has_secret_sealed_by(const schema::AclAuthMethod& method,
                                        const std::string& key_id);

// Encrypts each plain-text secret of the method with the active key.
[[nodiscard]] Result<void> seal_secrets(const KeySet& keys, schema::AclAuthMethod& method);
// Decrypts each encrypted secret of the method.
[[nodiscard]] Result<void> open_secrets(const KeySet& keys, schema::AclAuthMethod& method);

}  // namespace drover::agent::secrets
