// A fake OIDC provider on loopback. Like a real provider, it checks the client's credentials, the
// redirect URI and PKCE, and accepts each code only once.
#pragma once

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <functional>
#include <map>
#include <mutex>

#include "agent/crypto/digests.hpp"
#include "agent/crypto/jwt.hpp"
#include "agent/server/login/providers.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"
#include "io/http/http_server.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::login {

using schema::JsonValue;

inline JsonValue json_of(const std::string& text) { return schema::parse_json(text).value(); }
inline std::int64_t seconds_now() { return io::wall_now().value() / 1'000'000'000; }

inline jwt::Key new_ec_key(const char* curve = "P-256") {
    return {EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", curve), EVP_PKEY_free};
}
// The key is generated only once, because that is slow.
inline jwt::Key rsa_key() {
    static const jwt::Key key{EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048}),
                              EVP_PKEY_free};
    return key;
}

inline std::string pem_of(const jwt::Key& key, bool is_private = false) {
    const jwt::Owned<BIO, BIO_free> out{BIO_new(BIO_s_mem())};
    if (is_private) {
        PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    } else {
        PEM_write_bio_PUBKEY(out.get(), key.get());
    }
    std::string text(BIO_ctrl_pending(out.get()), '\0');
    BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
    return text;
}

inline std::string value_in(const io::HttpFields& fields, std::string_view name) {
    const std::string* found = io::find_parameter(fields, name);
    return found != nullptr ? *found : std::string{};
}
inline io::HttpFields query_of(const std::string& url) {
    return io::parse_http_target("/" + url.substr(url.find('?'))).value().query;
}

class FakeOidcProvider {
public:
    static constexpr const char* client = "drover";
    static constexpr const char* secret = "planted-client-secret-of-32-bytes-and-more";

    struct Behaviour {
        jwt::Key key = rsa_key();
        std::string algorithm = "RS256", key_id = "first";
        JsonValue::Object id_claims{};  // override the ID token's default claims
        std::string user_info = R"({"sub": "ann", "groups": ["ops"], "name": "unsigned"})";
        std::function<bool(const jwt::Token&)> takes_assertion{};  // if set, replaces the secret
        bool is_down{}, is_endless{};
        bool wants_secret_in_form{};  // the client is registered for client_secret_post
    };

    explicit FakeOidcProvider(std::shared_ptr<const io::Credentials> tls = nullptr) {
        io::HttpServerOptions options;
        options.tls = tls;
        const std::lock_guard lock{mutex_};
        server_ =
            io::HttpServer::start(options, [this](const auto& request, const auto& responder) {
                responder.respond(answer(request));
            }).value();
        url_ = (tls ? "https://" : "http://") + server_->address();
    }

    [[nodiscard]] const std::string& url() const { return url_; }
    void change(const std::function<void(Behaviour&)>& how) {
        const std::lock_guard lock{mutex_};
        how(now_);
    }
    [[nodiscard]] int key_fetches() {
        const std::lock_guard lock{mutex_};
        return key_fetches_;
    }

    // Returns a JWT for the user Ann, with `changes` applied to its claims.
    [[nodiscard]] std::string token(const JsonValue::Object& changes = {}) {
        const std::lock_guard lock{mutex_};
        JsonValue claims = JsonValue::Object{{"iss", url_},          {"sub", "ann"},
                                             {"aud", client},        {"name", "Ann"},
                                             {"iat", seconds_now()}, {"exp", seconds_now() + 600}};
        for (const auto& [name, value] : changes) claims.set(name, value);
        return jwt::sign(now_.key, now_.algorithm, {{"kid", now_.key_id}}, claims).value();
    }

    // Simulates Ann's login at this AuthURL. Returns the code that her browser would bring back.
    [[nodiscard]] std::string visit(const std::string& auth_url) {
        const std::lock_guard lock{mutex_};
        std::string code = jwt::to_base64url(random_bytes(9)) + "+/";
        visits_[code] = query_of(auth_url);
        return code;
    }

private:
    bool knows_client(const io::HttpRequest& request, const io::HttpFields& form) const {
        if (now_.takes_assertion) {
            const auto assertion = jwt::read(value_in(form, "client_assertion"));
            return assertion && text_member(assertion->claims, "sub") == client &&
                   text_member(assertion->claims, "aud") == url_ &&
                   now_.takes_assertion(*assertion);
        }
        const std::string* told = io::find_header(request.headers, "Authorization");
        if (now_.wants_secret_in_form) {
            return told == nullptr && value_in(form, "client_id") == client &&
                   value_in(form, "client_secret") == secret;
        }
        return told != nullptr &&
               *told == "Basic " + base64_encoded(std::string{client} + ':' + secret);
    }

    io::HttpResponse redeem(const io::HttpRequest& request) {
        // The error echoes the client secret, as a careless provider's might.
        const auto refuse = [](const std::string& code) {
            return io::HttpResponse{
                400, {}, R"({"error": ")" + code + R"(", "error_description": ")" + secret + "\"}"};
        };
        const io::HttpFields form = query_of("?" + request.body);
        if (!knows_client(request, form)) return refuse("invalid_client");
        const auto visit = visits_.extract(value_in(form, "code"));
        if (visit.empty()) return refuse("invalid_grant");
        const io::HttpFields& asked = visit.mapped();
        const std::string challenge = value_in(asked, "code_challenge");
        if (value_in(form, "redirect_uri") != value_in(asked, "redirect_uri") ||
            (!challenge.empty() &&
             challenge != jwt::to_base64url(sha256_of(value_in(form, "code_verifier"))))) {
            return refuse("invalid_grant");
        }
        JsonValue::Object claims = now_.id_claims;
        claims.emplace(claims.begin(), "nonce", value_in(asked, "nonce"));
        return {200, {}, R"({"access_token": "access", "id_token": ")" + token(claims) + "\"}"};
    }

    io::HttpResponse answer(const io::HttpRequest& request) {
        const std::lock_guard lock{mutex_};
        if (now_.is_down) return {503, {}, secret};
        if (now_.is_endless) return {200, {}, std::string(2U << 20U, ' ')};
        if (request.path == "/token") return redeem(request);
        if (request.path == "/user") {
            const std::string* told = io::find_header(request.headers, "Authorization");
            return {told != nullptr && *told == "Bearer access" ? 200U : 401U, {}, now_.user_info};
        }
        if (request.path == "/keys") {
            ++key_fetches_;
            JsonValue key = jwt::jwk_of(now_.key);
            key.set("kid", now_.key_id);
            return {200, {}, R"({"keys": [{"kty": "oct"}, )" + schema::print_json(key) + "]}"};
        }
        if (!request.path.ends_with("/.well-known/openid-configuration")) return {404, {}, ""};
        const JsonValue document = JsonValue::Object{{"issuer", url_},
                                                     {"authorization_endpoint", url_ + "/auth"},
                                                     {"token_endpoint", url_ + "/token"},
                                                     {"userinfo_endpoint", url_ + "/user"},
                                                     {"jwks_uri", url_ + "/keys"}};
        return {200, {}, schema::print_json(document)};
    }

    std::recursive_mutex mutex_;
    std::string url_;
    Behaviour now_;
    std::map<std::string, io::HttpFields> visits_;  // by code
    int key_fetches_ = 0;
    std::unique_ptr<io::HttpServer> server_;  // last, so that it stops first
};

}  // namespace drover::agent::login
