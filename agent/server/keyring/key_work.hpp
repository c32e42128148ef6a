// Does the cryptography for the engine's key rotator (engine/control/keys/key_rotator.hpp), and
// sends the resulting write to this server.
#pragma once

#include "agent/server/keyring/keyring.hpp"
#include "engine/control/keys/key_rotator.hpp"

namespace drover::agent::secrets {

[[nodiscard]] control::KeyRules key_rules_of(const SecuritySettings& security);

// Blocks until the work is done. It makes one attempt.
[[nodiscard]] Result<void> do_key_work(const control::KeyWork& work, Keyring& keyring,
                                       BlockingRequests& requests);

}  // namespace drover::agent::secrets
