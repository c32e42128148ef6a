#include "engine/acl/auth_method.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>

#include "engine/acl/binding.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"

namespace drover::acl {
namespace {

using MethodConfig = schema::AclAuthMethodConfig;

constexpr std::size_t auth_method_bytes_max = 256U << 10U;
constexpr std::size_t hmac_secret_bytes_min = 32;  // RFC 7518, for HS256

tl::unexpected<Error> bad_method(std::string why) {
    return fail(Errc::invalid_argument, std::move(why));
}

bool is_among(std::string_view text, std::initializer_list<std::string_view> choices) {
    return std::ranges::find(choices, text) != choices.end();
}

Result<void> check_key_algorithm(const char* field, const std::string& algorithm) {
    if (is_among(algorithm, {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384",
                             "ES512", "EdDSA"})) {
        return {};
    }
    return bad_method(std::string{field} + ": " + drover::quoted(algorithm) +
                      " is not supported; write RS, PS or ES with 256, 384 or 512, or EdDSA");
}

Result<void> check_provider_url(const char* field, const std::string& url) {
    if (url.empty() || url.starts_with("https://") || url.starts_with("http://")) return {};
    return bad_method(std::string{field} + " " + drover::quoted(url) +
                      " must begin with https:// or http://");
}

template <class Mappings>
Result<void> check_claim_mappings(const char* field, const Mappings& mappings) {
    std::set<std::string> names;
    for (const schema::StringPair& mapping : mappings) {
        if (mapping.key().empty() || mapping.value().empty())
            return bad_method(std::string{field} + " has an empty claim or name");
        if (!names.insert(mapping.value()).second) {
            return bad_method(std::string{field} + " maps two claims to " +
                              drover::quoted(mapping.value()) + "; give each its own name");
        }
    }
    return {};
}

std::size_t client_secret_size(const MethodConfig& config) {
    return config.has_sealed_client_secret() ? config.sealed_client_secret().plain_size()
                                             : config.oidc_client_secret().size();
}

Result<void> check_assertion_key(const MethodConfig& config) {
    const schema::OidcClientAssertionKey& key = config.oidc_client_assertion().private_key();
    const bool has_pem_key = !key.pem_key().empty() || config.has_sealed_pem_key();
    if (has_pem_key != key.pem_key_file().empty())
        return bad_method("PrivateKey needs exactly one of PemKey and PemKeyFile");
    const int ids = int{!key.key_id().empty()} + int{!key.pem_cert().empty()} +
                    int{!key.pem_cert_file().empty()};
    if (ids != 1)
        return bad_method("PrivateKey needs exactly one of KeyID, PemCert and PemCertFile");
    for (const std::string& path : {key.pem_key_file(), key.pem_cert_file()}) {
        if (!path.empty() && !path.starts_with('/'))
            return bad_method("the path " + drover::quoted(path) + " must be absolute");
    }
    const std::string& header = key.key_id_header();
    if (key.key_id().empty() ? is_among(header, {"x5t", "x5t#S256"}) : header == "kid") return {};
    return bad_method(
        "KeyIDHeader " + drover::quoted(header) +
        " does not fit; write kid with KeyID, and x5t or x5t#S256 with a certificate");
}

Result<void> check_client_assertion(const MethodConfig& config) {
    const schema::OidcClientAssertion& assertion = config.oidc_client_assertion();
    for (const schema::StringPair& header : assertion.extra_headers()) {
        if (is_among(header.key(), {"alg", "typ", "kid", "x5t", "x5t#S256"}))
            return bad_method("ExtraHeaders may not set " + drover::quoted(header.key()));
    }
    if (assertion.key_source() == "private_key") {
        if (auto good = check_key_algorithm("KeyAlgorithm", assertion.key_algorithm()); !good)
            return good;
        return check_assertion_key(config);
    }
    if (!is_among(assertion.key_source(), {"client_secret", "nomad"})) {
        return bad_method("KeySource " + drover::quoted(assertion.key_source()) +
                          " is not supported; write nomad, private_key or client_secret");
    }
    if (assertion.has_private_key()) return bad_method("PrivateKey needs KeySource private_key");
    if (assertion.key_source() == "nomad") {
        if (is_among(assertion.key_algorithm(), {"RS256", "EdDSA"})) return {};
        return bad_method(
            "KeyAlgorithm " + drover::quoted(assertion.key_algorithm()) +
            " does not fit KeySource nomad; write that of the root key, RS256 or EdDSA");
    }
    if (!is_among(assertion.key_algorithm(), {"HS256", "HS384", "HS512"})) {
        return bad_method("KeyAlgorithm " + drover::quoted(assertion.key_algorithm()) +
                          " does not fit KeySource client_secret; write HS256, HS384 or HS512");
    }
    if (client_secret_size(config) >= hmac_secret_bytes_min) return {};
    return bad_method("KeySource client_secret needs an OIDCClientSecret of 32 bytes or more");
}

Result<void> check_oidc_config(const MethodConfig& config) {
    if (config.oidc_discovery_url().empty()) return bad_method("missing OIDCDiscoveryURL");
    if (config.oidc_client_id().empty()) return bad_method("missing OIDCClientID");
    if (!config.has_oidc_client_assertion()) return {};
    const auto good = check_client_assertion(config);
    return good ? good : bad_method("OIDCClientAssertion: " + good.error().message);
}

Result<void> check_method_config(const std::string& type, const MethodConfig& config) {
    for (const auto& good : {check_provider_url("OIDCDiscoveryURL", config.oidc_discovery_url()),
                             check_provider_url("JWKSURL", config.jwks_url())}) {
        if (!good) return good;
    }
    if (type == "OIDC") return check_oidc_config(config);
    const int sources = int{!config.jwt_validation_pub_keys().empty()} +
                        int{!config.jwks_url().empty()} + int{!config.oidc_discovery_url().empty()};
    if (sources > 0) return {};
    return bad_method(
        "a JWT auth method needs exactly one of JWTValidationPubKeys, JWKSURL and "
        "OIDCDiscoveryURL");
}

Result<void> check_signing_algorithms(const MethodConfig& config) {
    for (const std::string& algorithm : config.signing_algs()) {
        if (auto good = check_key_algorithm("SigningAlgs", algorithm); !good) return good;
    }
    return {};
}

std::vector<std::string> unused_settings(const schema::AclAuthMethod& method) {
    const MethodConfig& config = method.config();
    const bool is_oidc = method.type() == "OIDC";
    // A JWT method uses only the first key source that is set, as in Nomad.
    const bool has_keys = !is_oidc && !config.jwt_validation_pub_keys().empty();
    const bool uses_jwks = !is_oidc && !has_keys && !config.jwks_url().empty();
    const bool uses_discovery = !has_keys && !uses_jwks && !config.oidc_discovery_url().empty();
    std::vector<std::string> unused;
    const auto note = [&](const char* key, bool is_set, bool is_used) {
        if (is_set && !is_used) unused.emplace_back(key);
    };
    note("JWTValidationPubKeys", !config.jwt_validation_pub_keys().empty(), !is_oidc);
    note("JWKSURL", !config.jwks_url().empty(), uses_jwks);
    note("JWKSCACert", !config.jwks_ca_cert().empty(), uses_jwks);
    note("OIDCDiscoveryURL", !config.oidc_discovery_url().empty(), uses_discovery);
    note("DiscoveryCaPem", !config.discovery_ca_pem().empty(), uses_discovery);
    note("OIDCClientID", !config.oidc_client_id().empty(), is_oidc);
    note("OIDCClientSecret", client_secret_size(config) != 0,
         is_oidc && is_among(config.oidc_client_assertion().key_source(), {"", "client_secret"}));
    note("OIDCClientAssertion", config.has_oidc_client_assertion(), is_oidc);
    note("OIDCEnablePKCE", config.oidc_enable_pkce(), is_oidc);
    note("OIDCDisableUserInfo", config.oidc_disable_user_info(), is_oidc);
    note("OIDCScopes", !config.oidc_scopes().empty(), is_oidc);
    note("AllowedRedirectURIs", !config.allowed_redirect_uris().empty(), is_oidc);
    return unused;
}

}  // namespace

void fill_auth_method_defaults(schema::AclAuthMethod& method) {
    if (method.token_name_format().empty())
        method.set_token_name_format("${auth_method_type}-${auth_method_name}");
    if (!method.config().has_oidc_client_assertion()) return;
    auto& assertion = *method.mutable_config()->mutable_oidc_client_assertion();
    if (assertion.key_source().empty() && !assertion.has_private_key()) {
        // Some tools send an empty OIDCClientAssertion even when it is unused.
        method.mutable_config()->clear_oidc_client_assertion();
        return;
    }
    if (assertion.audience().empty()) assertion.add_audience(method.config().oidc_discovery_url());
    if (assertion.key_algorithm().empty())
        assertion.set_key_algorithm(assertion.key_source() == "client_secret" ? "HS256" : "RS256");
    if (assertion.has_private_key() && assertion.private_key().key_id_header().empty()) {
        auto& key = *assertion.mutable_private_key();
        key.set_key_id_header(key.key_id().empty() ? "x5t#S256" : "kid");
    }
}

Result<void> check_auth_method(const schema::AclAuthMethod& method, const LifetimeBounds& bounds) {
    if (!check_role_name(method.name())) {
        return bad_method("invalid name " + drover::quoted(method.name()) +
                          ": write 1 to 128 letters, digits and -");
    }
    if (!is_among(method.token_locality(), {"local", "global"})) {
        return bad_method("invalid token locality " + drover::quoted(method.token_locality()) +
                          ": write local or global");
    }
    if (!is_among(method.type(), {"OIDC", "JWT"}))
        return bad_method("invalid type " + drover::quoted(method.type()) + ": write OIDC or JWT");
    // A TTL of 0 would create tokens that never expire.
    const Duration ttl{method.max_token_ttl()};
    if (ttl <= Duration::zero() || ttl < bounds.shortest || ttl > bounds.longest) {
        return bad_method("invalid MaxTokenTTL value '" + duration_text(ttl) +
                          "' (should be between " + duration_text(bounds.shortest) + " and " +
                          duration_text(bounds.longest) + ")");
    }
    if (method.ByteSizeLong() > auth_method_bytes_max)
        return bad_method("it is larger than 256 KiB");
    if (!method.has_config()) return {};
    const auto good = check_method_config(method.type(), method.config());
    return good ? good : bad_method("invalid config: " + good.error().message);
}

std::vector<std::string> auth_method_warnings(const schema::AclAuthMethod& method) {
    const MethodConfig& config = method.config();
    std::vector<std::string> warnings;
    const auto warn_if_bad = [&](const Result<void>& checked, const char* effect) {
        if (!checked) warnings.push_back(checked.error().message + effect);
    };
    warn_if_bad(check_token_name_format(method), ". Tokens get the name of the auth method");
    warn_if_bad(check_signing_algorithms(config), ". No token with that algorithm is accepted");
    warn_if_bad(check_claim_mappings("ClaimMappings", config.claim_mappings()), "");
    warn_if_bad(check_claim_mappings("ListClaimMappings", config.list_claim_mappings()), "");
    for (const std::string& key : unused_settings(method))
        warnings.push_back(key + " has no effect in this auth method");
    return warnings;
}

}  // namespace drover::acl
