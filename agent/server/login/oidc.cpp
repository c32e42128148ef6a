// Builds the authorization URL and redeems the code. See oidc.hpp.
#include "agent/server/login/oidc.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <charconv>

#include "agent/crypto/digests.hpp"
#include "agent/crypto/jwt.hpp"
#include "agent/server/login/client_assertion.hpp"
#include "agent/server/login/verify.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json/json_text.hpp"
#include "io/http/http.hpp"

namespace drover::agent::login {
namespace {

using schema::JsonValue;

constexpr std::int64_t state_seconds = 600;
constexpr std::size_t pkce_nonce_bytes_min = 16;

tl::unexpected<Error> reject_login(std::string why) {
    return fail(Errc::permission_denied, std::move(why));
}

std::string form_of(const io::HttpFields& fields) {
    std::string form;
    for (const auto& [name, value] : fields)
        form += (form.empty() ? "" : "&") + name + '=' + percent_encoded(value);
    return form;
}

// Removes the port from a loopback URI, because a native application may listen on any port (RFC
// 8252).
std::string without_loopback_port(const std::string& uri) {
    for (const std::string_view host :
         {"http://localhost:", "http://127.0.0.1:", "http://[::1]:"}) {
        if (!uri.starts_with(host)) continue;
        const std::size_t end =
            std::min(uri.find_first_not_of("0123456789", host.size()), uri.size());
        if (end == uri.size() || uri[end] == '/')
            return uri.substr(0, host.size() - 1) + uri.substr(end);
    }
    return uri;
}

Result<void> check_oidc_request(const schema::AclAuthMethodConfig& config,
                                const OidcRequest& request) {
    const auto& allowed = config.allowed_redirect_uris();
    const std::string requested = without_loopback_port(request.redirect_uri);
    if (std::none_of(allowed.begin(), allowed.end(), [&](const std::string& one) {
            return without_loopback_port(one) == requested;
        })) {
        return fail(Errc::invalid_argument, "the redirect URI " +
                                                drover::quoted(request.redirect_uri) +
                                                " is not in the auth method's AllowedRedirectURIs");
    }
    if (config.oidc_enable_pkce() && request.client_nonce.size() < pkce_nonce_bytes_min)
        return fail(Errc::invalid_argument, "with PKCE, ClientNonce needs 16 random characters");
    return {};
}

// Derives a value that cannot be computed without the ClientNonce.
std::string derived(const OidcRequest& request, const std::string& purpose_and_text) {
    return jwt::to_base64url(hmac_of(EVP_sha256(), request.client_nonce, purpose_and_text));
}

// Builds the OIDC state. `start` is "EXPIRY.RANDOM", and the appended HMAC binds it to the caller,
// the auth method and the redirect URI.
std::string sealed_state(const std::string& start, const schema::AclAuthMethod& method,
                         const OidcRequest& request) {
    return start + '.' +
           derived(request, "state " + method.name() + ' ' + jwt::to_base64url(start) + ' ' +
                                request.redirect_uri);
}

Result<void> check_state(const schema::AclAuthMethod& method, const OidcRequest& request,
                         WallTime now) {
    const std::string& state = request.state;
    const std::string right = sealed_state(state.substr(0, state.rfind('.')), method, request);
    if (right.size() != state.size() ||
        CRYPTO_memcmp(right.data(), state.data(), state.size()) != 0)
        return reject_login(
            "State does not belong to this ClientNonce, auth method and RedirectURI");
    std::int64_t end = 0;
    std::from_chars(state.data(), state.data() + state.size(), end);
    if (now.value() / 1'000'000'000 < end) return {};
    return reject_login("the login began more than 10 minutes ago; log in again");
}

std::string pkce_verifier(const OidcRequest& request, const std::string& state) {
    return derived(request, "verifier " + state);
}

// With PKCE the verifier is derived from the ClientNonce, so the browser must not see the
// ClientNonce.
std::string provider_nonce(const schema::AclAuthMethodConfig& config, const OidcRequest& request,
                           const std::string& state) {
    return config.oidc_enable_pkce() ? derived(request, "nonce " + state) : request.client_nonce;
}

// A client is registered to send its secret either in a header or in the form, and discovery does
// not say which. If the provider rejects one way, the other way is tried.
Result<JsonValue> send_with_secret(Providers& providers, const schema::AclAuthMethodConfig& config,
                                   const Discovery& discovery, const Endpoint& endpoint,
                                   const io::HttpFields& form) {
    const std::string& client = config.oidc_client_id();
    const std::string& secret = config.oidc_client_secret();
    const auto send = [&](bool in_form) {
        if (in_form) {
            const io::HttpFields credentials{{"client_id", client}, {"client_secret", secret}};
            return providers.send(endpoint, {}, form_of(form) + '&' + form_of(credentials));
        }
        const std::string pair = percent_encoded(client) + ':' + percent_encoded(secret);
        return providers.send(endpoint, "Basic " + base64_encoded(pair), form_of(form));
    };
    const auto offers = [&](std::string_view way) {
        return lists(*discovery.document, "token_endpoint_auth_methods_supported", way);
    };
    const bool is_form_first = offers("client_secret_post") && !offers("client_secret_basic");
    auto first = send(is_form_first);
    if (first || first.error().code != Errc::permission_denied) return first;
    auto second = send(!is_form_first);
    // "invalid_grant" means that the provider accepted the secret and rejected the code, so the
    // first error is the real cause.
    if (!second && first.error().message.ends_with("(invalid_grant)")) return first;
    return second;
}

Result<JsonValue> redeem_code(Providers& providers, const schema::AclAuthMethodConfig& config,
                              const Discovery& discovery, const OidcRequest& request,
                              const FetchRootKey& root_key, WallTime now) {
    const auto endpoint = discovery.endpoint("token_endpoint");
    if (!endpoint) return tl::unexpected{endpoint.error()};
    io::HttpFields form{{"grant_type", "authorization_code"},
                        {"code", request.code},
                        {"redirect_uri", request.redirect_uri}};
    if (config.oidc_enable_pkce())
        form.emplace_back("code_verifier", pkce_verifier(request, request.state));
    if (config.has_oidc_client_assertion()) {
        const auto assertion = client_assertion(config, root_key, now);
        if (!assertion) return tl::unexpected{assertion.error()};
        form.emplace_back("client_assertion_type",
                          "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
        form.emplace_back("client_assertion", *assertion);
    } else if (!config.oidc_client_secret().empty()) {
        return send_with_secret(providers, config, discovery, *endpoint, form);
    }
    form.emplace_back("client_id", config.oidc_client_id());
    return providers.send(*endpoint, {}, form_of(form));
}

// Runs the checks that OpenID Connect Core 3.1.3.7 requires in addition to those for any JWT.
Result<void> check_id_claims(const schema::AclAuthMethodConfig& config, const JsonValue& claims,
                             const OidcRequest& request) {
    const std::string& client = config.oidc_client_id();
    if (!lists(claims, "aud", client))
        return reject_login("its audience is not the auth method's OIDCClientID");
    if (const std::string party = text_member(claims, "azp"); !party.empty() && party != client)
        return reject_login("it was issued to another client");
    if (text_member(claims, "nonce") != provider_nonce(config, request, request.state))
        return reject_login("its nonce does not belong to this login");
    const JsonValue* end = claims.find("exp");
    if (text_member(claims, "sub").empty() || end == nullptr || end->is_null())
        return reject_login("it lacks the claim sub or exp");
    return {};
}

Result<JsonValue> fetch_user_info(Providers& providers, const schema::AclAuthMethodConfig& config,
                                  const Discovery& discovery, const std::string& access_token) {
    const auto endpoint = discovery.endpoint("userinfo_endpoint");
    if (!endpoint) return tl::unexpected{endpoint.error()};
    auto text = providers.send_for_text(*endpoint, "Bearer " + access_token, {});
    if (!text) return tl::unexpected{text.error()};
    if (text->contains('{')) return object_from(*endpoint, *text);
    text->erase(text->find_last_not_of(" \t\r\n") + 1);
    auto claims = verify_user_info(providers, config, discovery, *text);
    if (claims) return claims;
    return fail(claims.error().code,
                "the provider's user info cannot be used: " + claims.error().message);
}

Result<void> add_user_info(Providers& providers, const schema::AclAuthMethodConfig& config,
                           const Discovery& discovery, const std::string& access_token,
                           JsonValue& claims) {
    auto info = fetch_user_info(providers, config, discovery, access_token);
    if (!info) {
        return fail(info.error().code,
                    info.error().message + "; OIDCDisableUserInfo leaves this step out");
    }
    if (text_member(*info, "sub") != text_member(claims, "sub"))
        return reject_login("the provider's user info has a different subject than its ID token");
    info->remove("iss");
    info->remove("sub");
    // If two members have the same name the last one wins, so the user info overrides the ID token.
    claims.object()->insert(claims.object()->end(), info->object()->begin(), info->object()->end());
    return {};
}

}  // namespace

Result<std::string> auth_url(Providers& providers, const schema::AclAuthMethod& method,
                             const OidcRequest& request, WallTime now) {
    const schema::AclAuthMethodConfig& config = method.config();
    if (auto good = check_oidc_request(config, request); !good) return tl::unexpected{good.error()};
    const auto discovery = discover(providers, config);
    if (!discovery) return tl::unexpected{discovery.error()};
    const auto endpoint = discovery->endpoint("authorization_endpoint");
    if (!endpoint) return tl::unexpected{endpoint.error()};

    const std::string state =
        sealed_state(std::to_string(now.value() / 1'000'000'000 + state_seconds) + '.' +
                         jwt::to_base64url(random_bytes(16)),
                     method, request);
    std::string scope = "openid";
    for (const std::string& one : config.oidc_scopes()) {
        if (one != "openid") scope += ' ' + one;
    }
    io::HttpFields query{{"client_id", config.oidc_client_id()},
                         {"nonce", provider_nonce(config, request, state)},
                         {"redirect_uri", request.redirect_uri},
                         {"response_type", "code"},
                         {"scope", scope},
                         {"state", state}};
    if (config.oidc_enable_pkce()) {
        query.emplace_back("code_challenge",
                           jwt::to_base64url(sha256_of(pkce_verifier(request, state))));
        query.emplace_back("code_challenge_method", "S256");
    }
    const bool has_query = endpoint->url.contains('?');
    return endpoint->url + (has_query ? '&' : '?') + form_of(query);
}

Result<JsonValue> complete_auth(Providers& providers, const schema::AclAuthMethod& method,
                                const OidcRequest& request, const FetchRootKey& root_key,
                                WallTime now) {
    const schema::AclAuthMethodConfig& config = method.config();
    if (auto good = check_oidc_request(config, request); !good) return tl::unexpected{good.error()};
    if (auto good = check_state(method, request, now); !good) return tl::unexpected{good.error()};
    const auto discovery = discover(providers, config);
    if (!discovery) return tl::unexpected{discovery.error()};
    // A code that another provider issued must not be sent to this provider (RFC 9207).
    if (!request.issuer.empty() && request.issuer != discovery->issuer())
        return reject_login("Iss " + drover::quoted(request.issuer) +
                            " is not the provider's issuer");

    const auto tokens = redeem_code(providers, config, *discovery, request, root_key, now);
    if (!tokens) return tokens;
    const std::string id_token = text_member(*tokens, "id_token");
    if (id_token.empty())
        return fail(Errc::internal, "the provider's token_endpoint gave no id_token");
    const auto of_id_token = [](const Error& error) {
        const bool is_denial = error.code == Errc::permission_denied;
        return fail(error.code, (is_denial ? "the ID token is not valid: " : "") + error.message);
    };
    auto claims = verify_token(providers, config, &*discovery, id_token);
    if (!claims) return of_id_token(claims.error());
    if (auto good = check_id_claims(config, *claims, request); !good)
        return of_id_token(good.error());
    if (config.oidc_disable_user_info()) return claims;
    const auto added =
        add_user_info(providers, config, *discovery, text_member(*tokens, "access_token"), *claims);
    return added ? claims : tl::unexpected{added.error()};
}

}  // namespace drover::agent::login
