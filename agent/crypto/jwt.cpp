// Parses, verifies and signs tokens in the compact serialization of RFC 7515. See jwt.hpp.
#include "agent/crypto/jwt.hpp"

#include <openssl/ec.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <optional>

#include "agent/crypto/openssl.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::jwt {
namespace {

constexpr std::size_t most_token_bytes = 64U << 10U;
constexpr std::size_t most_token_depth = 32;

// The OpenSSL parameters for one combination of algorithm and key.
struct Scheme {
    const EVP_MD* digest = nullptr;  // null for EdDSA
    bool is_pss = false;
    const Curve* curve = nullptr;
};

// Returns nullopt if the algorithm does not match the key's type. The token names its own
// algorithm, so that choice cannot be trusted.
std::optional<Scheme> scheme_of(std::string_view algorithm, const Key& key) {
    if (!key || algorithm.size() != 5) return std::nullopt;
    if (algorithm == "EdDSA") {
        if (EVP_PKEY_is_a(key.get(), "ED25519") != 1) return std::nullopt;
        return Scheme{};
    }
    const std::string_view family = algorithm.substr(0, 2), bits = algorithm.substr(2);
    Scheme scheme;
    if (bits == "256")
        scheme.digest = EVP_sha256();
    else if (bits == "384")
        scheme.digest = EVP_sha384();
    else if (bits == "512")
        scheme.digest = EVP_sha512();
    else
        return std::nullopt;
    scheme.is_pss = family == "PS";
    if (scheme.is_pss || family == "RS") {
        if (EVP_PKEY_is_a(key.get(), "RSA") != 1) return std::nullopt;
        return scheme;
    }
    scheme.curve = curve_of(key.get());
    if (scheme.curve == nullptr || algorithm != scheme.curve->algorithm) return std::nullopt;
    return scheme;
}

bool use_pss(EVP_PKEY_CTX* context, int salt_length) {
    return EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) > 0 &&
           EVP_PKEY_CTX_set_rsa_pss_saltlen(context, salt_length) > 0;
}

// These two functions convert an ECDSA signature between the JWT form (r and s concatenated) and
// OpenSSL's DER form. They return "" for a malformed signature.
std::string der_of_pair(std::string_view pair, const Curve& curve) {
    const Owned<ECDSA_SIG, ECDSA_SIG_free> signature{ECDSA_SIG_new()};
    if (!signature || pair.size() != 2 * curve.bytes) return {};
    const int width = static_cast<int>(curve.bytes);
    BIGNUM* r = BN_bin2bn(unsigned_bytes(pair), width, nullptr);
    BIGNUM* s = BN_bin2bn(unsigned_bytes(pair) + width, width, nullptr);
    if (ECDSA_SIG_set0(signature.get(), r, s) != 1) {
        BN_free(r);
        BN_free(s);
        return {};
    }
    const int size = i2d_ECDSA_SIG(signature.get(), nullptr);
    if (size <= 0) return {};
    std::string der(static_cast<std::size_t>(size), '\0');
    unsigned char* end = writable_bytes(der);
    i2d_ECDSA_SIG(signature.get(), &end);
    return der;
}

std::string pair_of_der(std::string_view der, const Curve& curve) {
    const unsigned char* start = unsigned_bytes(der);
    const Owned<ECDSA_SIG, ECDSA_SIG_free> signature{
        d2i_ECDSA_SIG(nullptr, &start, static_cast<long>(der.size()))};
    if (!signature) return {};
    return bytes_of(ECDSA_SIG_get0_r(signature.get()), curve.bytes) +
           bytes_of(ECDSA_SIG_get0_s(signature.get()), curve.bytes);
}

// The parser's error is dropped because it could quote the token, which is a credential.
Result<schema::JsonValue> object_of_part(std::string_view part, const std::string& name) {
    if (const auto text = from_base64url(part)) {
        auto value =
            schema::parse_json(*text, {.depth = most_token_depth, .bytes = most_token_bytes});
        if (value && value->object() != nullptr) return value;
    }
    return fail(Errc::invalid_argument, "the JWT's " + name + " is not a JSON object in base64url");
}

}  // namespace

Result<Token> read(std::string_view text) {
    const auto refuse = [](const char* why) { return fail(Errc::invalid_argument, why); };
    if (text.size() > most_token_bytes) return refuse("the JWT is larger than 64 KiB");
    if (std::ranges::count(text, '.') != 2) {
        return refuse("the text is not a signed JWT, which has three parts with dots between them");
    }
    const std::size_t first = text.find('.'), second = text.rfind('.');
    auto header = object_of_part(text.substr(0, first), "header");
    if (!header) return tl::unexpected{header.error()};
    auto claims = object_of_part(text.substr(first + 1, second - first - 1), "payload");
    if (!claims) return tl::unexpected{claims.error()};
    auto signature = from_base64url(text.substr(second + 1));
    if (!signature) return refuse("the JWT's signature is not base64url");

    if (header->find("crit") != nullptr) {
        return refuse("the JWT's header has \"crit\", and no extension is supported");
    }
    const schema::JsonValue* algorithm = header->find("alg");
    if (algorithm == nullptr || algorithm->text() == nullptr) {
        return refuse("the JWT's header has no string \"alg\"");
    }
    Token token;
    token.algorithm = *algorithm->text();
    if (const schema::JsonValue* id = header->find("kid"); id != nullptr && !id->is_null()) {
        if (id->text() == nullptr) return refuse("\"kid\" in the JWT's header is not a string");
        token.key_id = *id->text();
    }
    token.header = std::move(*header);
    token.claims = std::move(*claims);
    token.signed_part = text.substr(0, second);
    token.signature = std::move(*signature);
    return token;
}

bool is_signed_by(const Token& token, const Key& key) {
    const ErrorQueueGuard forgets;
    const auto scheme = scheme_of(token.algorithm, key);
    if (!scheme) return false;
    const std::string signature =
        scheme->curve != nullptr ? der_of_pair(token.signature, *scheme->curve) : token.signature;
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context{EVP_MD_CTX_new()};
    EVP_PKEY_CTX* of_key = nullptr;
    return !signature.empty() && context &&
           EVP_DigestVerifyInit(context.get(), &of_key, scheme->digest, nullptr, key.get()) == 1 &&
           (!scheme->is_pss || use_pss(of_key, RSA_PSS_SALTLEN_AUTO)) &&
           EVP_DigestVerify(context.get(), unsigned_bytes(signature), signature.size(),
                            unsigned_bytes(token.signed_part), token.signed_part.size()) == 1;
}

Result<std::string> sign(const Key& key, std::string_view algorithm,
                         schema::JsonValue::Object header, const schema::JsonValue& claims) {
    const ErrorQueueGuard forgets;
    const auto scheme = scheme_of(algorithm, key);
    if (!scheme) {
        return fail(Errc::invalid_argument, "the algorithm \"" + std::string{algorithm} +
                                                "\" does not match the key's type");
    }
    schema::JsonValue head{std::move(header)};
    head.set("alg", std::string{algorithm});
    if (head.find("typ") == nullptr) head.set("typ", "JWT");
    const std::string part =
        to_base64url(schema::print_json(head)) + '.' + to_base64url(schema::print_json(claims));

    std::string signature(static_cast<std::size_t>(EVP_PKEY_get_size(key.get())), '\0');
    std::size_t size = signature.size();
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context{EVP_MD_CTX_new()};
    EVP_PKEY_CTX* of_key = nullptr;
    if (!context ||
        EVP_DigestSignInit(context.get(), &of_key, scheme->digest, nullptr, key.get()) != 1 ||
        (scheme->is_pss && !use_pss(of_key, RSA_PSS_SALTLEN_DIGEST)) ||
        EVP_DigestSign(context.get(), writable_bytes(signature), &size, unsigned_bytes(part),
                       part.size()) != 1) {
        return fail(Errc::invalid_argument, "the key cannot sign; use a private key");
    }
    signature.resize(size);
    if (scheme->curve != nullptr) signature = pair_of_der(signature, *scheme->curve);
    std::string token = part + '.' + to_base64url(signature);
    if (token.size() > most_token_bytes) {
        return fail(Errc::invalid_argument, "the JWT would be larger than 64 KiB");
    }
    return token;
}

std::string to_base64url(std::string_view bytes) {
    std::string text = base64_for_url(base64_encoded(bytes));
    std::erase(text, '=');
    return text;
}

Result<std::string> from_base64url(std::string_view text) {
    auto bytes = base64_decoded(base64_from_url(std::string{text}));
    // Only the canonical encoding is accepted, so that an altered token cannot stay valid.
    if (!bytes || to_base64url(*bytes) != text) {
        return fail(Errc::invalid_argument, "the text is not base64url without padding");
    }
    return std::move(*bytes);
}

}  // namespace drover::agent::jwt
