// Tests JWT and OIDC login over HTTP.
#include <fstream>
#include <future>

#include "agent/api/json/login.hpp"
#include "agent/server/login/oidc.hpp"
#include "io/tls/certificate_authority.hpp"
#include "tests/agent/server/login/login_server.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::login {
namespace {

using Members = JsonValue::Object;

class Login : public testing::Test {
protected:
    void use(const JsonValue& method) {
        server.must_put("auth-method", method);
        server.add_rule("ops in list.groups", "role", "ops");
    }
    std::string ops_token(Members changes = {}) {
        changes.emplace_back("groups", list_of("ops"));
        return provider.token(changes);
    }

    // Runs the first OIDC step and visits the provider. Returns the request for the second step.
    JsonValue begin() {
        JsonValue request = Members{{"AuthMethodName", "idp"},
                                    {"RedirectURI", "http://localhost:4649/oidc/callback"},
                                    {"ClientNonce", "a-nonce-that-nobody-guesses"}};
        const io::HttpResponse begun = server.put("oidc/auth-url", request, "");
        EXPECT_EQ(begun.status, 200U) << begun.body;
        url = text_member(json_of(begun.body), "AuthURL");
        request.set("State", value_in(query_of(url), "state"));
        request.set("Code", provider.visit(url));
        return request;
    }
    io::HttpResponse complete(const JsonValue& request) {
        return server.put("oidc/complete-auth", request, "");
    }

    FakeOidcProvider provider;
    LoginServer server;
    std::string url;
};

TEST_F(Login, a_jwt_gives_a_token_that_works_and_ends_after_max_token_ttl) {
    JsonValue method =
        LoginServer::method("JWT", {{"JWTValidationPubKeys", list_of(pem_of(rsa_key()))}});
    method.set("TokenNameFormat", "${auth_method_name}-${value.name}");
    use(method);
    server.add_rule("", "policy", "read");
    server.add_rule("", "policy", "not-there");
    server.add_rule("admins in list.groups", "management", "");

    const auto response = server.log_in(ops_token(), "00000000-dead-beef-0000-000000000000");
    ASSERT_EQ(response.status, 200U) << response.body;
    const JsonValue token = json_of(response.body);
    EXPECT_EQ(text_member(token, "Name"), "idp-Ann");
    EXPECT_EQ(text_member(token, "Type"), "client");
    EXPECT_EQ(text_member(token, "ExpirationTTL"), "10m0s");
    EXPECT_NE(text_member(token, "ExpirationTime"), "");
    EXPECT_EQ(*token.find("Policies"), list_of("read"));
    EXPECT_EQ(text_member(token.find("Roles")->array()->at(0), "Name"), "ops");
    EXPECT_TRUE(
        says(server.send("GET", "token/self", "", text_member(token, "SecretID")), 200, "Ann"));

    EXPECT_TRUE(says(server.log_in(provider.token({{"groups", "admins"}})), 200, "\"management\""));
}

TEST_F(Login, a_jwt_that_is_wrong_in_any_way_is_refused_with_the_reason) {
    use(LoginServer::method("JWT", {{"JWKSURL", provider.url() + "/keys"},
                                    {"BoundIssuer", list_of(provider.url())},
                                    {"BoundAudiences", list_of("drover")}}));
    const std::string good = ops_token();
    EXPECT_EQ(server.log_in(good).status, 200U);
    EXPECT_EQ(server.log_in(ops_token({{"aud", json_of(R"(["x", "drover"])")}})).status, 200U);
    EXPECT_EQ(provider.key_fetches(), 1);

    EXPECT_TRUE(says(server.log_in(ops_token({{"iss", "other"}})), 401, "BoundIssuer"));
    EXPECT_TRUE(says(server.log_in(ops_token({{"aud", "other"}})), 401, "BoundAudiences"));
    EXPECT_TRUE(says(server.log_in(ops_token({{"aud", JsonValue{}}})), 401, "BoundAudiences"));
    EXPECT_TRUE(says(server.log_in(ops_token({{"exp", seconds_now() - 90}})), 401, "expired"));
    EXPECT_TRUE(
        says(server.log_in(ops_token({{"nbf", seconds_now() + 500}})), 401, "not valid yet"));
    const std::string other = ops_token({{"sub", "bob"}});
    const std::string spliced = other.substr(0, other.rfind('.')) + good.substr(good.rfind('.'));
    EXPECT_TRUE(says(server.log_in(spliced), 401, "signature"));
    EXPECT_TRUE(says(server.log_in("nonsense"), 401, "unable to validate provided token"));
    EXPECT_TRUE(says(server.log_in(""), 400, "missing LoginToken"));
    EXPECT_TRUE(says(server.log_in(std::string(100'000, 'a')), 413, "96 KiB"));
    EXPECT_TRUE(says(server.log_in(provider.token()), 400, "no role or policy bindings matched"));
    provider.change([](auto& now) { now.algorithm = "PS256"; });
    EXPECT_TRUE(says(server.log_in(ops_token()), 401, "SigningAlgs"));

    EXPECT_EQ(json_of(server.send("GET", "tokens").body).array()->size(), 3U);  // 2 + bootstrap
    server.send("DELETE", "auth-method/idp");
    EXPECT_TRUE(says(server.log_in(good), 400, "auth-method \"idp\" not found"));
}

TEST_F(Login, discovery_binds_the_issuer_and_follows_a_new_key) {
    use(LoginServer::method("JWT", {{"OIDCDiscoveryURL", provider.url()},
                                    {"SigningAlgs", json_of(R"(["RS256", "ES256"])")}}));
    const std::string old = ops_token();
    EXPECT_EQ(server.log_in(old).status, 200U);
    EXPECT_TRUE(says(server.log_in(ops_token({{"iss", "other"}})), 401, "issuer"));
    provider.change([](auto& now) {
        now.key = new_ec_key();
        now.algorithm = "ES256";
        now.key_id = "second";
    });
    EXPECT_TRUE(cluster::eventually([&] { return server.log_in(ops_token()).status == 200; }));
    EXPECT_EQ(provider.key_fetches(), 2);
    EXPECT_TRUE(says(server.log_in(old), 401, "signature"));
}

TEST_F(Login, a_provider_that_misbehaves_is_named_as_the_cause) {
    const auto attempt_with = [&](const char* key, const std::string& path) {
        server.must_put("auth-method", LoginServer::method("JWT", {{key, provider.url() + path}}));
        return server.log_in(ops_token());
    };
    EXPECT_TRUE(says(attempt_with("OIDCDiscoveryURL", "/realm"), 500, "calls itself"));
    provider.change([](auto& now) { now.is_endless = true; });
    EXPECT_TRUE(says(attempt_with("JWKSURL", "/a"), 500, "larger than 1 MiB"));
    provider.change([](auto& now) { now.is_down = true; });
    EXPECT_TRUE(says(attempt_with("JWKSURL", "/b"), 500, "HTTP 503"));
}

TEST_F(Login, a_provider_on_https_must_have_a_certificate_from_the_given_authority) {
    const auto authority = [] {
        return io::make_authority({.subject = {.common_name = "test"}}, io::wall_now()).value();
    };
    const io::KeyPair right = authority();
    const io::KeyPair own =
        io::sign_certificate(right, {.common_name = "idp", .addresses = {"127.0.0.1"}},
                             io::wall_now())
            .value();
    const io::TemporaryDirectory folder;
    const auto file = [&](const char* name, const std::string& text) {
        std::ofstream{folder.path() / name} << text;
        return (folder.path() / name).string();
    };
    FakeOidcProvider secure{io::Credentials::load({.ca_file = file("ca", right.certificate),
                                                   .certificate = file("own", own.certificate),
                                                   .key = file("key", own.key)})
                                .value()};
    const auto attempt_with = [&](const std::string& pem) {
        use(LoginServer::method("JWT", {{"JWKSURL", secure.url() + "/keys"}, {"JWKSCACert", pem}}));
        return server.log_in(ops_token());
    };
    EXPECT_TRUE(says(attempt_with(right.certificate), 200, "SecretID"));
    EXPECT_TRUE(says(attempt_with(""), 500, "not trusted"));
    EXPECT_EQ(attempt_with(authority().certificate).status, 500U);
    EXPECT_TRUE(says(attempt_with("foo"), 500, "CA certificates cannot be read"));
}

TEST_F(Login, oidc_takes_groups_from_the_user_info_and_logs_no_secret) {
    JsonValue method = oidc_method(provider, {{"VerboseLogging", true}});
    method.set("TokenNameFormat", "${value.name}");
    configure_log(LogLevel::trace, false);
    testing::internal::CaptureStdout();
    use(method);
    const JsonValue request = begin();
    const auto first = complete(request), again = complete(request);
    const std::string logged = testing::internal::GetCapturedStdout();
    configure_log(LogLevel::error, false);

    EXPECT_TRUE(url.starts_with(provider.url() + "/auth?client_id=drover&")) << url;
    EXPECT_EQ(value_in(query_of(url), "scope"), "openid groups");
    ASSERT_TRUE(says(first, 200, R"("Name":"unsigned")")) << "the user info's claim wins";
    EXPECT_TRUE(says(again, 401, "invalid_grant"));
    EXPECT_TRUE(logged.contains(text_member(json_of(first.body), "AccessorID")));
    for (const std::string& secret :
         {std::string{FakeOidcProvider::secret}, text_member(json_of(first.body), "SecretID"),
          text_member(request, "ClientNonce")}) {
        EXPECT_FALSE(logged.contains(secret)) << logged;
    }

    server.must_put("auth-method", oidc_method(provider, {{"OIDCDisableUserInfo", true}}));
    EXPECT_TRUE(says(complete(begin()), 400, "no role or policy bindings matched"));
}

TEST_F(Login, oidc_sends_the_secret_in_the_form_to_a_provider_that_refuses_the_header) {
    provider.change([](auto& now) { now.wants_secret_in_form = true; });
    use(oidc_method(provider));
    const JsonValue request = begin();
    EXPECT_TRUE(says(complete(request), 200, "SecretID"));
    EXPECT_TRUE(says(complete(request), 401, "invalid_grant"));
}

TEST_F(Login, oidc_takes_user_info_as_a_jwt_that_the_provider_has_signed_for_this_client) {
    use(oidc_method(provider));
    const auto with = [&](const std::string& info) {
        provider.change([&](auto& now) { now.user_info = info; });
        return complete(begin());
    };
    EXPECT_TRUE(says(with(ops_token() + "\n"), 200, "SecretID"));
    for (const char* claim : {"iss", "aud", "sub"})
        EXPECT_TRUE(says(with(ops_token({{claim, "other"}})), 401, "user info")) << claim;
    const JsonValue claims = json_of(R"({"sub": "ann", "groups": ["ops"]})");
    EXPECT_TRUE(says(with(jwt::sign(rsa_key(), "PS256", {}, claims).value()), 200, "SecretID"));
    EXPECT_TRUE(says(with(jwt::sign(new_ec_key(), "ES256", {}, claims).value()), 401, "signature"));
    EXPECT_TRUE(says(with("<html>"), 500, "neither"));
}

TEST_F(Login, a_jwt_method_with_several_sources_of_keys_uses_the_first) {
    provider.change([](auto& now) { now.is_down = true; });
    const JsonValue method =
        LoginServer::method("JWT", {{"JWTValidationPubKeys", list_of(pem_of(rsa_key()))},
                                    {"JWKSURL", provider.url() + "/keys"},
                                    {"OIDCDiscoveryURL", provider.url()}});
    use(method);
    EXPECT_TRUE(says(server.put("auth-method", method), 200, "JWKSURL has no effect"));
    EXPECT_TRUE(says(server.log_in(ops_token()), 200, "SecretID"));
}

TEST_F(Login, doubtful_settings_that_nomad_accepts_cause_a_warning) {
    JsonValue method =
        oidc_method(provider, {{"SigningAlgs", json_of(R"(["rsa256", "RS256"])")},
                               {"ClaimMappings", json_of(R"({"mail": "name", "name": "name"})")}});
    method.set("TokenNameFormat", "${auth_method_name}-${value.login}");
    use(method);
    const std::string warnings = text_member(server.must_put("auth-method", method), "Warnings");
    for (const char* part : {"value.login", "rsa256", "maps two claims"})
        EXPECT_TRUE(warnings.contains(part)) << warnings;
    EXPECT_TRUE(says(complete(begin()), 200, R"("Name":"idp")"));
}

TEST_F(Login, oidc_works_after_the_key_that_sealed_the_client_secret_is_gone) {
    use(oidc_method(provider));
    io::HttpClientOptions options;
    options.address = server.address();
    options.headers.emplace_back("X-Nomad-Token", LoginServer::root);
    const auto client = io::HttpClient::create(options).value();
    const auto keyring = [&](const char* method, const std::string& path) {
        return client->request(method, "/v1/operator/keyring/" + path).value();
    };
    const std::string first =
        "key/" + text_member(json_of(keyring("GET", "keys").body).array()->at(0), "KeyID");
    ASSERT_EQ(keyring("PUT", "rotate?full&algo=aes256-gcm-eddsa").status, 200U);
    ASSERT_TRUE(cluster::eventually([&] { return keyring("DELETE", first).status == 200; }));
    EXPECT_TRUE(says(complete(begin()), 200, "SecretID"));
}

TEST_F(Login, oidc_refuses_a_second_step_that_does_not_fit_the_first) {
    use(oidc_method(provider));
    const auto with = [&](const char* name, const std::string& value) {
        JsonValue request = begin();
        request.set(name, value);
        return complete(request);
    };
    EXPECT_TRUE(says(with("ClientNonce", "another"), 401, "State"));
    EXPECT_TRUE(says(with("State", "9999999999.a.b"), 401, "State"));
    EXPECT_TRUE(says(with("Iss", "https://other.invalid"), 401, "Iss"));
    EXPECT_TRUE(says(with("RedirectURI", "http://localhost:1/oidc/callback"), 401, "State"));
    EXPECT_TRUE(says(with("RedirectURI", "http://localhost:1@other.invalid/oidc/callback"), 400,
                     "AllowedRedirectURIs"));
    EXPECT_TRUE(says(with("Code", ""), 400, "missing Code"));
    EXPECT_TRUE(says(server.log_in(ops_token()), 400, "unsupported auth-method type: OIDC"));

    for (const char* claim : {"nonce", "aud", "azp", "iss", "sub"}) {
        provider.change([&](auto& now) { now.id_claims = Members{{claim, "other"}}; });
        EXPECT_TRUE(says(complete(begin()), 401, "ID token")) << claim;
    }
    server.must_put("auth-method", oidc_method(provider, {{"OIDCClientSecret", "wrong"}}));
    EXPECT_TRUE(says(complete(begin()), 401, "invalid_client"));
}

TEST_F(Login, the_steps_of_oidc_with_pkce_may_reach_different_servers) {
    const JsonValue method = oidc_method(provider, {{"OIDCEnablePKCE", true}});
    use(method);
    JsonValue request = begin();
    EXPECT_EQ(value_in(query_of(url), "code_challenge_method"), "S256");
    EXPECT_FALSE(url.contains(text_member(request, "ClientNonce")));

    LoginServer other;
    other.must_put("auth-method", method);
    other.add_rule("", "role", "ops");
    EXPECT_TRUE(says(other.put("oidc/complete-auth", request, ""), 200, "SecretID"));

    // A stolen code cannot be used in another login.
    request = begin();
    JsonValue thief = begin();
    thief.set("Code", text_member(request, "Code"));
    EXPECT_TRUE(says(complete(thief), 401, "invalid_grant"));

    request = begin();
    const std::atomic<bool> stopping{false};
    Providers providers{stopping};
    const auto late =
        complete_auth(providers, auth_method_from_json(method).value(),
                      {text_member(request, "RedirectURI"), text_member(request, "ClientNonce"),
                       text_member(request, "State"), text_member(request, "Code")},
                      {}, io::wall_now() + std::chrono::minutes{11});
    ASSERT_FALSE(late);
    EXPECT_TRUE(late.error().message.contains("10 minutes"));
}

TEST_F(Login, a_client_assertion_stands_in_for_the_secret) {
    const io::KeyPair pair =
        io::make_authority({.subject = {.common_name = "client"}}, io::wall_now()).value();
    const io::TemporaryDirectory folder;
    const std::string file = (folder.path() / "key.pem").string();
    std::ofstream{file} << pair.key;
    const auto attempt_with = [&](const Members& assertion) {
        use(oidc_method(provider, {{"OIDCClientAssertion", assertion}}));
        return complete(begin());
    };
    const auto with_key = [&](const Members& key) {
        return attempt_with(
            {{"KeySource", "private_key"}, {"KeyAlgorithm", "ES256"}, {"PrivateKey", key}});
    };
    provider.change([&](auto& now) {
        now.takes_assertion = [key =
                                   jwt::key_from_pem(pair.certificate).value()](const auto& token) {
            return jwt::is_signed_by(token, key) &&
                   (token.key_id == "k" || text_member(token.header, "x5t#S256").size() == 43);
        };
    });
    EXPECT_TRUE(says(with_key({{"PemKey", pair.key}, {"KeyID", "k"}}), 200, "SecretID"));
    EXPECT_TRUE(says(server.send("GET", "auth-method/idp"), 200, R"("PemKey":"redacted")"));
    EXPECT_TRUE(says(with_key({{"PemKey", "redacted"}, {"KeyID", "k"}}), 200, "SecretID"));
    EXPECT_TRUE(
        says(with_key({{"PemKeyFile", file}, {"PemCert", pair.certificate}}), 200, "Secret"));
    EXPECT_TRUE(says(with_key({{"PemKeyFile", file + "x"}, {"KeyID", "k"}}), 500, "PemKeyFile"));

    provider.change([](auto& now) {
        now.takes_assertion = [](const jwt::Token& token) {
            return token.signature ==
                   hmac_of(EVP_sha256(), FakeOidcProvider::secret, token.signed_part);
        };
    });
    EXPECT_TRUE(says(attempt_with({{"KeySource", "client_secret"}}), 200, "SecretID"));
}

TEST_F(Login, the_root_key_signs_a_client_assertion_that_is_no_token_of_the_cluster) {
    const auto seen = std::make_shared<std::promise<jwt::Token>>();
    provider.change([&](auto& now) {
        now.takes_assertion = [seen](const jwt::Token& token) {
            seen->set_value(token);
            return true;
        };
    });
    Members assertion{{"KeySource", "nomad"}};
    use(oidc_method(provider, {{"OIDCClientAssertion", assertion}}));
    ASSERT_TRUE(says(complete(begin()), 200, "SecretID"));
    const jwt::Token token = seen->get_future().get();

    const std::atomic<bool> stopping{false};
    const JsonValue published =
        Providers{stopping}
            .send({"keys", server.address() + "/.well-known/jwks.json", ""}, "", "")
            .value();
    const JsonValue& key = published.find("keys")->array()->at(0);
    EXPECT_EQ(token.key_id, text_member(key, "kid"));
    EXPECT_TRUE(jwt::is_signed_by(token, jwt::key_from_jwk(key).value()));
    const std::string text = token.signed_part + '.' + jwt::to_base64url(token.signature);
    EXPECT_EQ(server.send("GET", "policy/self", "", text).status, 403U);

    assertion.emplace_back("KeyAlgorithm", "EdDSA");
    server.must_put("auth-method", oidc_method(provider, {{"OIDCClientAssertion", assertion}}));
    EXPECT_TRUE(says(complete(begin()), 500, "the active root key signs with RS256"));
}

TEST_F(Login, tokens_of_an_unknown_key_cause_at_most_one_fetch_a_second) {
    use(LoginServer::method("JWT", {{"JWKSURL", provider.url() + "/keys"}}));
    provider.change([](auto& now) { now.key_id = "withdrawn"; });
    const std::string unknown = ops_token();
    provider.change([](auto& now) { now.key_id = "first"; });
    const Instant start = io::now();
    for (int i = 0; i < 30; ++i) EXPECT_TRUE(says(server.log_in(unknown), 401, "signature"));
    EXPECT_LE(provider.key_fetches(), 1 + (io::now() - start) / std::chrono::seconds{1});

    provider.change([](auto& now) { now.is_down = true; });
    EXPECT_EQ(server.log_in(ops_token()).status, 200U) << "the known keys still count";
}

class ProviderDocuments : public testing::Test {
protected:
    static constexpr Duration any_age = std::chrono::hours{1}, fresh{};
    Result<Document> keys(Duration age_max, const std::string& query = {}) {
        return providers.document({"JWKSURL", provider.url() + "/keys" + query, ""}, age_max);
    }

    FakeOidcProvider provider;
    std::atomic<bool> stopping{false};
    Providers providers{stopping};
};

TEST_F(ProviderDocuments, a_document_is_fetched_again_only_when_it_is_too_old) {
    const Document first = keys(any_age).value();
    provider.change([](auto& now) { now.key_id = "second"; });
    EXPECT_EQ(keys(any_age).value(), first);
    EXPECT_EQ(provider.key_fetches(), 1);

    const Document second = keys(fresh).value();
    EXPECT_EQ(text_member(second->find("keys")->array()->at(1), "kid"), "second");
    EXPECT_EQ(keys(any_age).value(), second);
    EXPECT_EQ(provider.key_fetches(), 2);
}

TEST_F(ProviderDocuments, a_failure_evicts_no_document_and_expires) {
    const Document good = keys(any_age).value();
    provider.change([](auto& now) { now.is_down = true; });
    EXPECT_FALSE(keys(fresh));
    EXPECT_EQ(keys(any_age).value_or(nullptr), good);

    provider.change([](auto& now) { now.is_down = false; });
    EXPECT_TRUE(cluster::eventually([&] { return keys(fresh).has_value(); }));
    EXPECT_EQ(provider.key_fetches(), 2);
}

TEST_F(ProviderDocuments, at_most_128_documents_are_kept) {
    const Document first = keys(any_age).value();
    for (int i = 0; i < 128; ++i) ASSERT_TRUE(keys(any_age, "?" + std::to_string(i)));
    EXPECT_NE(keys(any_age).value(), first);
}

TEST(LoginWithoutAccessControl, every_route_says_that_it_is_off) {
    LoginServer server{false};
    for (const char* path : {"login", "oidc/auth-url", "oidc/complete-auth", "binding-rule"})
        EXPECT_TRUE(says(server.put(path, json_of("{}")), 400, "ACL support disabled")) << path;
    EXPECT_TRUE(says(server.send("GET", "auth-methods"), 400, "ACL support disabled"));
}

}  // namespace
}  // namespace drover::agent::login
