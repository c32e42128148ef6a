// Signs, parses and verifies JSON Web Tokens (RFC 7519) and their keys (RFC 7517) with OpenSSL. The
// caller must check the claims.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

struct evp_pkey_st;  // OpenSSL's EVP_PKEY

namespace drover::agent::jwt {

// A public key, or a private key with its public part. Thread-safe.
using Key = std::shared_ptr<evp_pkey_st>;

// Accepts a public key, a certificate or a private key without a password.
[[nodiscard]] Result<Key> key_from_pem(std::string_view pem);
[[nodiscard]] Result<Key> key_from_jwk(const schema::JsonValue& jwk);
// Returns the key's public part: kty, and either n and e or crv and the point. The caller adds kid,
// alg and use.
[[nodiscard]] schema::JsonValue::Object jwk_of(const Key& key);

// A parsed token whose signature has not been verified.
struct Token {
    schema::JsonValue header, claims;  // JSON objects
    std::string algorithm, key_id;     // from the header
    std::string signed_part, signature;
};
[[nodiscard]] Result<Token> read(std::string_view text);
// Also returns false if the algorithm does not match the key, is "none" or uses a shared secret.
[[nodiscard]] bool is_signed_by(const Token& token, const Key& key);

// `algorithm` is RS256 to RS512, PS256 to PS512, ES256 to ES512 or EdDSA. The function adds "alg"
// and "typ" to the header.
[[nodiscard]] Result<std::string> sign(const Key& key, std::string_view algorithm,
                                       schema::JsonValue::Object header,
                                       const schema::JsonValue& claims);

// These functions use the URL-safe base64 alphabet without padding.
[[nodiscard]] std::string to_base64url(std::string_view bytes);
[[nodiscard]] Result<std::string> from_base64url(std::string_view text);

}  // namespace drover::agent::jwt
