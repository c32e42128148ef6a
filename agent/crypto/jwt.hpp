// JSON Web Tokens (RFC 7519) and their keys (RFC 7517), on OpenSSL: signed, read and verified. What
// the claims mean is for the caller to check.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

struct evp_pkey_st;  // OpenSSL's EVP_PKEY

namespace drover::agent::jwt {

// Public, or private with its public part. Any thread may use it.
using Key = std::shared_ptr<evp_pkey_st>;

// A public key, a certificate or a private key without a password.
[[nodiscard]] Result<Key> key_from_pem(std::string_view pem);
[[nodiscard]] Result<Key> key_from_jwk(const schema::JsonValue& jwk);
// The public part: kty, and n and e, or crv and the point. The caller adds kid, alg and use.
[[nodiscard]] schema::JsonValue::Object jwk_of(const Key& key);

// A token whose signature nobody has checked yet.
struct Token {
    schema::JsonValue header, claims;  // objects
    std::string algorithm, key_id;     // of the header
    std::string signed_part, signature;
};
[[nodiscard]] Result<Token> read(std::string_view text);
// False as well where the algorithm does not fit the key, is "none" or uses a shared secret.
[[nodiscard]] bool is_signed_by(const Token& token, const Key& key);

// `algorithm` is RS256 to RS512, PS256 to PS512, ES256 to ES512 or EdDSA. It and "typ" are added to
// the header.
[[nodiscard]] Result<std::string> sign(const Key& key, std::string_view algorithm,
                                       schema::JsonValue::Object header,
                                       const schema::JsonValue& claims);

// The URL-safe alphabet without padding.
[[nodiscard]] std::string to_base64url(std::string_view bytes);
[[nodiscard]] Result<std::string> from_base64url(std::string_view text);

}  // namespace drover::agent::jwt
