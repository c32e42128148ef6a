// Helpers for this folder: smart pointers for OpenSSL's objects, and the curves of JOSE.
#pragma once

#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <array>
#include <memory>
#include <string>
#include <string_view>

namespace drover::agent::jwt {

template <auto release>
struct Releases {
    template <class T>
    void operator()(T* object) const {
        release(object);
    }
};
template <class T, auto release>
using Owned = std::unique_ptr<T, Releases<release>>;

// Clears OpenSSL's per-thread error queue on scope exit. Otherwise a TLS stream on this thread
// would mistake the errors for its own.
struct ErrorQueueGuard {
    ~ErrorQueueGuard() { ERR_clear_error(); }
};

inline const unsigned char* unsigned_bytes(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}
inline unsigned char* writable_bytes(std::string& bytes) {
    return reinterpret_cast<unsigned char*>(bytes.data());
}

// Encodes a number in big-endian order, padded with leading zeros.
inline std::string bytes_of(const BIGNUM* number, std::size_t width) {
    std::string bytes(width, '\0');
    BN_bn2binpad(number, writable_bytes(bytes), static_cast<int>(width));
    return bytes;
}

struct Curve {
    const char* name;
    const char* group;  // OpenSSL's name
    const char* algorithm;
    std::size_t bytes;  // the size of one coordinate
};
inline constexpr std::array<Curve, 3> curves{{{"P-256", "prime256v1", "ES256", 32},
                                              {"P-384", "secp384r1", "ES384", 48},
                                              {"P-521", "secp521r1", "ES512", 66}}};

// Returns null unless the key is an EC key on a supported curve.
inline const Curve* curve_of(const EVP_PKEY* key) {
    std::array<char, 64> group{};
    if (EVP_PKEY_is_a(key, "EC") != 1 ||
        EVP_PKEY_get_group_name(key, group.data(), group.size(), nullptr) != 1) {
        return nullptr;
    }
    for (const Curve& curve : curves) {
        if (std::string_view{group.data()} == curve.group) return &curve;
    }
    return nullptr;
}

}  // namespace drover::agent::jwt
