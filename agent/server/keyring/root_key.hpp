// A root key consists of one key that encrypts variables and one that signs identities. The
// replicated state holds both in wrapped form. The wrapping key is either stored next to them or
// read from a key file, or a key service has encrypted it.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "agent/config/blocks/key_protection.hpp"
#include "agent/crypto/cipher.hpp"
#include "agent/crypto/jwt.hpp"
#include "engine/schema/variable.pb.h"

namespace drover::agent::secrets {

// The values of RootKey.algorithm: with_rsa signs with RS256, and with_eddsa signs with EdDSA.
constexpr std::string_view with_rsa = "aes256-gcm";
constexpr std::string_view with_eddsa = "aes256-gcm-eddsa";

struct UsableKey {
    Uuid id;
    SecretBytes encryption;
    jwt::Key signing;
    std::string signing_algorithm;  // the "alg" of a JWT header
};
using UsableKeyPtr = std::shared_ptr<const UsableKey>;

// Reads a key file, which holds 32 bytes in base64. Errors include the file's path.
[[nodiscard]] Result<SecretBytes> read_key_file(const std::string& key_file);

// Returns a new key with its id, algorithm and material set. Generating an RSA key takes up to a
// second.
[[nodiscard]] Result<schema::RootKey> generate_root_key(std::string_view algorithm,
                                                        const KeyProtection& protection);
// Sets the material. `both` is the encryption key, followed by the signing key in DER.
[[nodiscard]] Result<void> wrap_root_key(const SecretBytes& both, const KeyProtection& protection,
                                         schema::RootKey& key);
// If the key file is missing or wrong, the error includes its path.
[[nodiscard]] Result<UsableKeyPtr> unwrap_root_key(const schema::RootKey& stored,
                                                   const KeyProtection& protection);

// Whether the material holds its own wrapping key, so that a snapshot is enough to use it.
[[nodiscard]] bool is_unprotected(const schema::RootKey& stored);
// Returns the key's id, and its material wrapped anew.
[[nodiscard]] Result<schema::RootKey> rewrap_root_key(const schema::RootKey& stored,
                                                      const KeyProtection& protection);
// Returns a hash by which servers compare their key files. The hash does not reveal the key.
[[nodiscard]] Result<std::string> key_file_fingerprint(const KeyProtection& protection);

}  // namespace drover::agent::secrets
