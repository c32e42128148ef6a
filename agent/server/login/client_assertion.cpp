// Builds and signs an OIDC client assertion. See client_assertion.hpp.
#include "agent/server/login/client_assertion.hpp"

#include <openssl/pem.h>

#include <filesystem>
#include <fstream>

#include "agent/crypto/digests.hpp"
#include "agent/crypto/jwt.hpp"

namespace drover::agent::login {
namespace {

using schema::JsonValue;

constexpr std::int64_t assertion_seconds = 300;
constexpr std::size_t pem_file_bytes_max = 64U << 10U;

tl::unexpected<Error> unusable(const std::string& why) {
    return fail(Errc::internal, "the auth method's OIDCClientAssertion cannot be used: " + why);
}

Result<std::string> pem_text(const std::string& given, const std::string& path,
                             const std::string& field) {
    if (path.empty()) return given;
    std::error_code error;
    // file_size() returns -1 for anything but a regular file, so a pipe, which would block, is
    // never opened.
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (size <= pem_file_bytes_max) {
        std::string text(static_cast<std::size_t>(size), '\0');
        std::ifstream file{path, std::ios::binary};
        if (file.read(text.data(), static_cast<std::streamsize>(size))) return text;
    }
    return unusable(field + " must be a readable file of at most 64 KiB on every server");
}

// Returns the value by which the provider finds the public key: the key id, or the thumbprint of
// the certificate.
Result<std::string> key_reference(const schema::OidcClientAssertionKey& key) {
    if (!key.key_id().empty()) return key.key_id();
    const auto pem = pem_text(key.pem_cert(), key.pem_cert_file(), "PemCertFile");
    if (!pem) return pem;
    const jwt::ErrorQueueGuard forgets;
    const jwt::Owned<BIO, BIO_free> source{
        BIO_new_mem_buf(pem->data(), static_cast<int>(pem->size()))};
    const auto no_password = [](char*, int, int, void*) { return -1; };
    const jwt::Owned<X509, X509_free> certificate{
        source ? PEM_read_bio_X509(source.get(), nullptr, no_password, nullptr) : nullptr};
    std::string sum(EVP_MAX_MD_SIZE, '\0');
    unsigned size = 0;
    const EVP_MD* digest = key.key_id_header() == "x5t" ? EVP_sha1() : EVP_sha256();
    if (!certificate ||
        X509_digest(certificate.get(), digest, jwt::writable_bytes(sum), &size) != 1)
        return unusable("PemCert or PemCertFile is not a certificate in PEM form");
    sum.resize(size);
    return jwt::to_base64url(sum);
}

// HMAC signing lives here and not in agent/crypto/jwt.hpp, so that a token can never be verified
// with an HMAC.
std::string signed_with_secret(const std::string& secret, const std::string& algorithm,
                               JsonValue::Object header, const JsonValue& claims) {
    header.emplace_back("alg", algorithm);
    header.emplace_back("typ", "JWT");
    const std::string part = jwt::to_base64url(schema::print_json(std::move(header))) + '.' +
                             jwt::to_base64url(schema::print_json(claims));
    const EVP_MD* digest = algorithm == "HS512"   ? EVP_sha512()
                           : algorithm == "HS384" ? EVP_sha384()
                                                  : EVP_sha256();
    return part + '.' + jwt::to_base64url(hmac_of(digest, secret, part));
}

// The provider finds the public key in /.well-known/jwks.json. The claims name no allocation and no
// node, so the assertion cannot be used as an identity in this cluster.
Result<std::string> signed_with_root_key(const FetchRootKey& root_key, const std::string& algorithm,
                                         JsonValue::Object header, const JsonValue& claims) {
    const auto key = root_key();
    if (!key) return unusable(key.error().message);
    if ((*key)->signing_algorithm != algorithm) {
        return unusable("KeyAlgorithm is " + algorithm + ", and the active root key signs with " +
                        (*key)->signing_algorithm + "; change one of them");
    }
    header.emplace_back("kid", (*key)->id.text());
    return jwt::sign((*key)->signing, algorithm, std::move(header), claims);
}

}  // namespace

Result<std::string> client_assertion(const schema::AclAuthMethodConfig& config,
                                     const FetchRootKey& root_key, WallTime now) {
    const schema::OidcClientAssertion& settings = config.oidc_client_assertion();
    const std::int64_t seconds = now.value() / 1'000'000'000;
    const JsonValue::Array audience(settings.audience().begin(), settings.audience().end());
    const JsonValue claims{
        JsonValue::Object{{"iss", config.oidc_client_id()},
                          {"sub", config.oidc_client_id()},
                          {"aud", audience.size() == 1 ? audience.front() : JsonValue{audience}},
                          {"jti", jwt::to_base64url(random_bytes(16))},
                          {"iat", seconds},
                          {"nbf", seconds - 1},
                          {"exp", seconds + assertion_seconds}}};
    JsonValue::Object header;
    for (const schema::StringPair& extra : settings.extra_headers())
        header.emplace_back(extra.key(), extra.value());
    if (settings.key_source() == "nomad")
        return signed_with_root_key(root_key, settings.key_algorithm(), std::move(header), claims);
    if (settings.key_source() == "client_secret") {
        return signed_with_secret(config.oidc_client_secret(), settings.key_algorithm(),
                                  std::move(header), claims);
    }

    const schema::OidcClientAssertionKey& source = settings.private_key();
    const auto pem = pem_text(source.pem_key(), source.pem_key_file(), "PemKeyFile");
    if (!pem) return pem;
    const auto key = jwt::key_from_pem(*pem);
    if (!key) return unusable(key.error().message);
    const auto reference = key_reference(source);
    if (!reference) return reference;
    header.emplace_back(source.key_id_header(), *reference);
    auto token = jwt::sign(*key, settings.key_algorithm(), std::move(header), claims);
    return token ? token : unusable(token.error().message);
}

}  // namespace drover::agent::login
