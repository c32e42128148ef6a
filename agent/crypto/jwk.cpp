// Parses keys from PEM and JWK, and exports them as JWK. See jwt.hpp.
#include <openssl/core_names.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>

#include <algorithm>

#include "agent/crypto/jwt.hpp"
#include "agent/crypto/openssl.hpp"
#include "engine/schema/json/json_members.hpp"

namespace drover::agent::jwt {
namespace {

using schema::JsonValue;
using Number = Owned<BIGNUM, BN_free>;
using Builder = Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free>;

constexpr std::size_t most_pem_bytes = 64U << 10U;
// RFC 7518 requires the minimum. The maximum bounds the time of one verification.
constexpr int fewest_rsa_bits = 2048, most_rsa_bits = 8192;
constexpr std::size_t ed25519_bytes = 32;

tl::unexpected<Error> bad_key(std::string why) {
    return fail(Errc::invalid_argument, std::move(why));
}

Result<Key> usable(EVP_PKEY* raw_key) {
    if (raw_key == nullptr) return bad_key("the key's parameters are not valid");
    Key key{raw_key, EVP_PKEY_free};
    if (EVP_PKEY_is_a(raw_key, "RSA") == 1) {
        const int bits = EVP_PKEY_get_bits(raw_key);
        if (bits >= fewest_rsa_bits && bits <= most_rsa_bits) return key;
        return bad_key("the RSA key has " + std::to_string(bits) + " bits; use 2048 to 8192");
    }
    if (EVP_PKEY_is_a(raw_key, "ED25519") == 1 || curve_of(raw_key) != nullptr) return key;
    return bad_key("the key's type is not supported; use RSA, P-256, P-384, P-521 or Ed25519");
}

// Without this callback, OpenSSL would prompt for a password on the terminal.
int no_password(char*, int, int, void*) { return -1; }

Result<std::string> bytes_member(const JsonValue& jwk, const std::string& name, std::size_t fewest,
                                 std::size_t most) {
    auto bytes = from_base64url(text_member(jwk, name));
    if (bytes && bytes->size() >= fewest && bytes->size() <= most) return bytes;
    return bad_key("\"" + name + "\" of the JWK is missing, not base64url or of the wrong length");
}

Result<Key> public_key_of(const char* type, const Builder& builder) {
    const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters{OSSL_PARAM_BLD_to_param(builder.get())};
    const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{
        EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr)};
    EVP_PKEY* raw_key = nullptr;
    if (parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1) {
        EVP_PKEY_fromdata(context.get(), &raw_key, EVP_PKEY_PUBLIC_KEY, parameters.get());
    }
    return usable(raw_key);
}

Result<Key> rsa_from_jwk(const JsonValue& jwk) {
    // Some providers write a leading zero byte.
    const auto n = bytes_member(jwk, "n", 1, most_rsa_bits / 8 + 1);
    if (!n) return tl::unexpected{n.error()};
    const auto e = bytes_member(jwk, "e", 1, 8);
    if (!e) return tl::unexpected{e.error()};
    const Number modulus{BN_bin2bn(unsigned_bytes(*n), static_cast<int>(n->size()), nullptr)};
    const Number exponent{BN_bin2bn(unsigned_bytes(*e), static_cast<int>(e->size()), nullptr)};
    const Builder builder{OSSL_PARAM_BLD_new()};
    // The exponent 1 is rejected, because it would let anyone forge a signature.
    if (!modulus || !exponent || !builder || BN_is_odd(exponent.get()) == 0 ||
        BN_is_one(exponent.get()) == 1 ||
        OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) != 1 ||
        OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) != 1) {
        return usable(nullptr);
    }
    return public_key_of("RSA", builder);
}

// OpenSSL rejects a point that is not on the curve, so no separate check is needed.
Result<Key> ec_from_jwk(const JsonValue& jwk) {
    const std::string name = text_member(jwk, "crv");
    const auto curve =
        std::ranges::find_if(curves, [&](const Curve& one) { return name == one.name; });
    if (curve == curves.end()) return bad_key("\"crv\" of the JWK is not P-256, P-384 or P-521");
    const auto x = bytes_member(jwk, "x", curve->bytes, curve->bytes);
    if (!x) return tl::unexpected{x.error()};
    const auto y = bytes_member(jwk, "y", curve->bytes, curve->bytes);
    if (!y) return tl::unexpected{y.error()};
    const std::string point = '\x04' + *x + *y;
    const Builder builder{OSSL_PARAM_BLD_new()};
    if (!builder ||
        OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve->group,
                                        0) != 1 ||
        OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                         point.size()) != 1) {
        return usable(nullptr);
    }
    return public_key_of("EC", builder);
}

Result<Key> ed25519_from_jwk(const JsonValue& jwk) {
    if (text_member(jwk, "crv") != "Ed25519") return bad_key("\"crv\" of the JWK is not Ed25519");
    const auto x = bytes_member(jwk, "x", ed25519_bytes, ed25519_bytes);
    if (!x) return tl::unexpected{x.error()};
    return usable(
        EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, unsigned_bytes(*x), x->size()));
}

// A width of 0 means as few bytes as the number needs.
std::string number_of_key(const Key& key, const char* name, std::size_t width) {
    BIGNUM* found = nullptr;
    if (EVP_PKEY_get_bn_param(key.get(), name, &found) != 1) return {};
    const Number number{found};
    return to_base64url(
        bytes_of(found, width != 0 ? width : static_cast<std::size_t>(BN_num_bytes(found))));
}

}  // namespace

Result<Key> key_from_pem(std::string_view pem) {
    if (pem.size() > most_pem_bytes) return bad_key("the PEM text is larger than 64 KiB");
    const ErrorQueueGuard forgets;
    const auto source = [&] {
        return Owned<BIO, BIO_free>{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
    };
    EVP_PKEY* raw_key = nullptr;
    if (pem.contains("PRIVATE KEY-----")) {
        raw_key = PEM_read_bio_PrivateKey(source().get(), nullptr, no_password, nullptr);
    } else if (pem.contains("PUBLIC KEY-----")) {
        raw_key = PEM_read_bio_PUBKEY(source().get(), nullptr, no_password, nullptr);
    } else if (!pem.empty()) {
        const Owned<X509, X509_free> certificate{
            PEM_read_bio_X509(source().get(), nullptr, no_password, nullptr)};
        if (certificate) raw_key = X509_get_pubkey(certificate.get());
    }
    if (raw_key != nullptr) return usable(raw_key);
    return bad_key(
        "the text is not a public key, a certificate or a private key without a password in PEM "
        "form");
}

Result<Key> key_from_jwk(const JsonValue& jwk) {
    if (jwk.object() == nullptr) return bad_key("the JWK is not a JSON object");
    const ErrorQueueGuard forgets;
    const std::string type = text_member(jwk, "kty");
    if (type == "RSA") return rsa_from_jwk(jwk);
    if (type == "EC") return ec_from_jwk(jwk);
    if (type == "OKP") return ed25519_from_jwk(jwk);
    return bad_key("\"kty\" of the JWK is not RSA, EC or OKP");
}

JsonValue::Object jwk_of(const Key& key) {
    if (!key) return {};
    const ErrorQueueGuard forgets;
    if (EVP_PKEY_is_a(key.get(), "RSA") == 1) {
        return {{"kty", "RSA"},
                {"n", number_of_key(key, OSSL_PKEY_PARAM_RSA_N, 0)},
                {"e", number_of_key(key, OSSL_PKEY_PARAM_RSA_E, 0)}};
    }
    if (const Curve* curve = curve_of(key.get())) {
        return {{"kty", "EC"},
                {"crv", curve->name},
                {"x", number_of_key(key, OSSL_PKEY_PARAM_EC_PUB_X, curve->bytes)},
                {"y", number_of_key(key, OSSL_PKEY_PARAM_EC_PUB_Y, curve->bytes)}};
    }
    std::string point(ed25519_bytes, '\0');
    std::size_t size = point.size();
    if (EVP_PKEY_is_a(key.get(), "ED25519") != 1 ||
        EVP_PKEY_get_raw_public_key(key.get(), writable_bytes(point), &size) != 1) {
        return {};
    }
    return {{"kty", "OKP"}, {"crv", "Ed25519"}, {"x", to_base64url(point)}};
}

}  // namespace drover::agent::jwt
