// Encrypts and decrypts small keys with Vault's transit engine or with AWS KMS. All calls block.
#pragma once

#include "agent/config/blocks/key_protection.hpp"
#include "engine/base/result.hpp"

namespace drover::agent::cloud {

[[nodiscard]] Result<std::string> encrypt_with(const KeyService& service, std::string_view plain);
[[nodiscard]] Result<std::string> decrypt_with(const KeyService& service,
                                               const std::string& encrypted);
// Extends the Vault token of a transit service.
[[nodiscard]] Result<void> renew_token_of(const KeyService& service);

}  // namespace drover::agent::cloud
