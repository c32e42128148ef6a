// The secrets of an auth method, encrypted for the replicated state and back: its client secret and
// the private key of its client assertion. Each is bound to the method's name and to its field.
#pragma once

#include "agent/server/keyring/keyring.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::secrets {

// The word "redacted" is no secret: it asks the leader to keep the stored one.
[[nodiscard]] bool has_plain_secrets(const schema::AclAuthMethod& method);
[[nodiscard]] bool has_secret_sealed_by(const schema::AclAuthMethod& method,
                                        const std::string& key_id);

// Replaces each plain secret by a sealed one, with the active key.
[[nodiscard]] Result<void> seal_secrets(const KeySet& keys, schema::AclAuthMethod& method);
// The reverse.
[[nodiscard]] Result<void> open_secrets(const KeySet& keys, schema::AclAuthMethod& method);

}  // namespace drover::agent::secrets
