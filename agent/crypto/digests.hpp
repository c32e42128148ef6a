// Digests, HMAC and random bytes, as OIDC and S3 need them. All functions return raw bytes.
#pragma once

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <string>
#include <string_view>

#include "agent/crypto/openssl.hpp"
#include "engine/base/ensure.hpp"

namespace drover::agent::login {

inline std::string random_bytes(std::size_t count) {
    std::string bytes(count, '\0');
    ENSURE(RAND_bytes(jwt::writable_bytes(bytes), static_cast<int>(count)) == 1);
    return bytes;
}

inline std::string sha256_of(std::string_view text) {
    std::string sum(32, '\0');
    ENSURE(EVP_Digest(text.data(), text.size(), jwt::writable_bytes(sum), nullptr, EVP_sha256(),
                      nullptr) == 1);
    return sum;
}

// Is empty if OpenSSL's configuration forbids MD5.
inline std::string md5_of(std::string_view text) {
    std::string sum(16, '\0');
    if (EVP_Digest(text.data(), text.size(), jwt::writable_bytes(sum), nullptr, EVP_md5(),
                   nullptr) != 1)
        sum.clear();
    return sum;
}

inline std::string hmac_of(const EVP_MD* digest, const std::string& key, std::string_view text) {
    std::string sum(static_cast<std::size_t>(EVP_MD_get_size(digest)), '\0');
    ENSURE(HMAC(digest, key.data(), static_cast<int>(key.size()), jwt::unsigned_bytes(text),
                text.size(), jwt::writable_bytes(sum), nullptr) != nullptr);
    return sum;
}

}  // namespace drover::agent::login
