// A root key: one key that encrypts variables and one that signs identities. The replicated state
// holds both wrapped, either by a key that is stored beside them or by the one in a key file.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "agent/crypto/cipher.hpp"
#include "agent/crypto/jwt.hpp"
#include "engine/schema/variable.pb.h"

namespace drover::agent::secrets {

// The values of RootKey.algorithm. The first signs with RS256, the second with EdDSA.
constexpr std::string_view with_rsa = "aes256-gcm";
constexpr std::string_view with_eddsa = "aes256-gcm-eddsa";

struct UsableKey {
    Uuid id;
    SecretBytes encryption;
    jwt::Key signing;
    std::string signing_algorithm;  // as a JWT's header names it
};
using UsableKeyPtr = std::shared_ptr<const UsableKey>;

// The file holds 32 bytes in base64. Errors name it.
[[nodiscard]] Result<SecretBytes> read_key_file(const std::string& key_file);

// Id, algorithm and material. An RSA key takes up to a second. `key_file` may be empty.
[[nodiscard]] Result<schema::RootKey> generate_root_key(std::string_view algorithm,
                                                        const std::string& key_file);
// Errors name the key file that is missing or wrong.
[[nodiscard]] Result<UsableKeyPtr> unwrap_root_key(const schema::RootKey& stored,
                                                   const std::string& key_file);

// Whether the material holds its own wrapping key, so that a snapshot is enough to use it.
[[nodiscard]] bool is_unprotected(const schema::RootKey& stored);
// The id, and the same keys in material that `key_file` wraps.
[[nodiscard]] Result<schema::RootKey> rewrap_root_key(const schema::RootKey& stored,
                                                      const std::string& key_file);
// A hash by which servers compare their key files. It does not reveal the key.
[[nodiscard]] Result<std::string> key_file_fingerprint(const std::string& key_file);

}  // namespace drover::agent::secrets
