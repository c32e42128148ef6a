// Checks the signature and claims of a login JWT. See verify.hpp. Errors name a setting but not its
// value, which only management tokens may read.
#include "agent/server/login/verify.hpp"

#include <algorithm>
#include <optional>

#include "agent/crypto/jwt.hpp"
#include "engine/base/quoted.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::login {
namespace {

using schema::JsonValue;
using MethodConfig = schema::AclAuthMethodConfig;

constexpr Duration document_age_max = std::chrono::minutes{5};
// An unknown signing key may mean that the provider has rotated its keys, so they are fetched
// again. Any caller can trigger that, so refetches are at least this far apart.
constexpr Duration refetch_pause = std::chrono::seconds{1};
constexpr std::size_t keys_tried_max = 64;

tl::unexpected<Error> not_valid(std::string why) {
    return fail(Errc::permission_denied, std::move(why));
}

std::string_view without_last_slash(std::string_view url) {
    return url.ends_with('/') ? url.substr(0, url.size() - 1) : url;
}

bool is_signed_by_key_in(const jwt::Token& token, const JsonValue::Array& keys) {
    const auto allows = [](const JsonValue& jwk, std::string_view name, std::string_view expected) {
        const std::string actual = text_member(jwk, name);
        return actual.empty() || actual == expected;
    };
    std::size_t tried = 0;
    for (const JsonValue& jwk : keys) {
        if (!allows(jwk, "use", "sig") || !allows(jwk, "alg", token.algorithm)) continue;
        if (!token.key_id.empty() && !allows(jwk, "kid", token.key_id)) continue;
        if (++tried > keys_tried_max) break;
        const auto key = jwt::key_from_jwk(jwk);
        if (key && jwt::is_signed_by(token, *key)) return true;
    }
    return false;
}

Result<void> check_signature(Providers& providers, const MethodConfig& config,
                             const Discovery* discovery, const jwt::Token& token) {
    if (discovery == nullptr && !config.jwt_validation_pub_keys().empty()) {
        for (const std::string& pem : config.jwt_validation_pub_keys()) {
            const auto key = jwt::key_from_pem(pem);
            if (key && jwt::is_signed_by(token, *key)) return {};
        }
        return not_valid("its signature matches no key in JWTValidationPubKeys");
    }
    const Result<Endpoint> endpoint =
        discovery != nullptr
            ? discovery->endpoint("jwks_uri")
            : Result<Endpoint>{Endpoint{"JWKSURL", config.jwks_url(), config.jwks_ca_cert()}};
    if (!endpoint) return tl::unexpected{endpoint.error()};
    Document tried;
    for (const Duration age_max : {document_age_max, refetch_pause}) {
        const auto set = providers.document(*endpoint, age_max);
        if (!set) return tl::unexpected{set.error()};
        if (*set == tried) break;
        tried = *set;
        const JsonValue* keys = tried->find("keys");
        if (keys == nullptr || keys->array() == nullptr)
            return fail(Errc::internal, "the provider's " + endpoint->name + " lists no \"keys\"");
        if (is_signed_by_key_in(token, *keys->array())) return {};
    }
    return not_valid("its signature matches none of the provider's keys");
}

// Returns the leeway in seconds. As in Nomad, 0 means the default and a negative value means no
// leeway.
double leeway_of(std::int64_t nanoseconds, double default_seconds) {
    return nanoseconds == 0 ? default_seconds
                            : std::max(0.0, static_cast<double>(nanoseconds) / 1e9);
}

Result<std::optional<double>> time_claim(const JsonValue& claims, const std::string& name) {
    const JsonValue* claim = claims.find(name);
    if (claim == nullptr || claim->is_null()) return std::optional<double>{};
    if (claim->real() != nullptr) return std::optional{*claim->real()};
    if (claim->integer() != nullptr) return std::optional{static_cast<double>(*claim->integer())};
    return not_valid("its claim " + name + " is not a number of seconds");
}

template <class Texts, class Fits>
bool is_unbound_or_fits(const Texts& bound, Fits fits) {
    return bound.empty() || std::any_of(bound.begin(), bound.end(), fits);
}

}  // namespace

Result<Endpoint> Discovery::endpoint(const std::string& member) const {
    const std::string url = text_member(*document, member);
    if (url.starts_with("https://") ||
        (url.starts_with("http://") && issuer().starts_with("http://"))) {
        return Endpoint{member, url, authorities};
    }
    return fail(Errc::internal, "the provider's discovery document has no " + member +
                                    " that begins with https://");
}

Result<Discovery> discover(Providers& providers, const MethodConfig& config) {
    Discovery discovery;
    for (const std::string& pem : config.discovery_ca_pem()) discovery.authorities += pem + '\n';
    const std::string base{without_last_slash(config.oidc_discovery_url())};
    auto document = providers.document(
        {"OIDCDiscoveryURL", base + "/.well-known/openid-configuration", discovery.authorities},
        document_age_max);
    if (!document) return tl::unexpected{document.error()};
    discovery.document = std::move(*document);
    if (without_last_slash(discovery.issuer()) == base) return discovery;
    return fail(Errc::internal, "the provider calls itself " + drover::quoted(discovery.issuer()) +
                                    ", and OIDCDiscoveryURL must be that URL");
}

Result<void> check_times(const MethodConfig& config, const JsonValue& claims, WallTime now) {
    const auto issued = time_claim(claims, "iat"), from = time_claim(claims, "nbf"),
               until = time_claim(claims, "exp");
    for (const auto* one : {&issued, &from, &until}) {
        if (!*one) return tl::unexpected{one->error()};
    }
    if (!*issued && !*from && !*until)
        return not_valid("it has none of the claims exp, nbf and iat");
    // If the token lacks a start time or an expiry time, the missing one is derived from the other.
    const double latest_start = std::max(issued->value_or(0), from->value_or(0));
    const double end = until->value_or(latest_start + leeway_of(config.expiration_leeway(), 150));
    const double start =
        *issued || *from ? latest_start : end - leeway_of(config.not_before_leeway(), 150);
    const double skew = leeway_of(config.clock_skew_leeway(), 60);
    const double seconds = static_cast<double>(now.value()) / 1e9;
    if (seconds - skew >= end) return not_valid("it has expired; get a new one");
    if (seconds + skew < start)
        return not_valid("it is not valid yet; check the clocks of the provider and the servers");
    return {};
}

Result<JsonValue> verify_token(Providers& providers, const MethodConfig& config,
                               const Discovery* discovery, std::string_view text) {
    auto token = jwt::read(text);
    if (!token) return not_valid(token.error().message);
    const auto& algorithms = config.signing_algs();
    const auto is_its_algorithm = [&](const std::string& one) { return one == token->algorithm; };
    if (algorithms.empty() ? token->algorithm != "RS256"
                           : std::none_of(algorithms.begin(), algorithms.end(), is_its_algorithm)) {
        return not_valid("its algorithm " + drover::quoted(token->algorithm) +
                         " is not in the auth method's SigningAlgs, whose default is RS256");
    }
    if (auto good = check_signature(providers, config, discovery, *token); !good)
        return tl::unexpected{good.error()};

    const JsonValue& claims = token->claims;
    const std::string issuer = text_member(claims, "iss");
    if (discovery != nullptr && issuer != discovery->issuer())
        return not_valid("its issuer " + drover::quoted(issuer) + " is not the provider's");
    if (!is_unbound_or_fits(config.bound_issuer(),
                            [&](const std::string& one) { return one == issuer; })) {
        return not_valid("its issuer " + drover::quoted(issuer) +
                         " is not in the auth method's BoundIssuer");
    }
    if (!is_unbound_or_fits(config.bound_audiences(),
                            [&](const std::string& one) { return lists(claims, "aud", one); })) {
        return not_valid("its audience is not in the auth method's BoundAudiences");
    }
    if (auto good = check_times(config, claims, io::wall_now()); !good)
        return tl::unexpected{good.error()};
    return std::move(token->claims);
}

// SigningAlgs does not apply here, because a client registers the algorithm for user info
// separately.
Result<JsonValue> verify_user_info(Providers& providers, const MethodConfig& config,
                                   const Discovery& discovery, std::string_view text) {
    auto token = jwt::read(text);
    if (!token) return fail(Errc::internal, "it is neither a JSON object nor a signed JWT");
    if (auto good = check_signature(providers, config, &discovery, *token); !good)
        return tl::unexpected{good.error()};
    const JsonValue& claims = token->claims;
    if (claims.find("iss") != nullptr && text_member(claims, "iss") != discovery.issuer())
        return not_valid("its issuer is not the provider's");
    if (claims.find("aud") != nullptr && !lists(claims, "aud", config.oidc_client_id()))
        return not_valid("its audience is not the auth method's OIDCClientID");
    return std::move(token->claims);
}

}  // namespace drover::agent::login
