// Digests, HMAC and random bytes, from OpenSSL. All functions return raw bytes.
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

// The result is empty if OpenSSL's configuration forbids the digest, as FIPS mode does for MD5.
inline std::string digest_of(const EVP_MD* digest, std::string_view text) {
    std::string sum(static_cast<std::size_t>(EVP_MD_get_size(digest)), '\0');
    if (EVP_Digest(text.data(), text.size(), jwt::writable_bytes(sum), nullptr, digest, nullptr) ==
        1)
        return sum;
    ERR_clear_error();  // see ErrorQueueGuard
    return {};
}

inline std::string sha256_of(std::string_view text) {
    std::string sum = digest_of(EVP_sha256(), text);
    ENSURE(!sum.empty());
    return sum;
}

inline std::string hmac_of(const EVP_MD* digest, const std::string& key, std::string_view text) {
    std::string sum(static_cast<std::size_t>(EVP_MD_get_size(digest)), '\0');
    ENSURE(HMAC(digest, key.data(), static_cast<int>(key.size()), jwt::unsigned_bytes(text),
                text.size(), jwt::writable_bytes(sum), nullptr) != nullptr);
    return sum;
}

}  // namespace drover::agent::login
