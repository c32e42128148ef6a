// Tests auth methods and binding rules over HTTP and on the command line, and the `login` command.
#include <filesystem>
#include <fstream>
#include <future>

#include "engine/base/percent_encoding.hpp"
#include "tests/agent/cli/typed_command.hpp"
#include "tests/agent/server/login/login_server.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::login {
namespace {

class Methods : public testing::Test {
protected:
    // Runs a command. The result's status is the exit code, and its body is all of the output.
    io::HttpResponse type(std::vector<std::string> words,
                          const std::string& token = LoginServer::root) {
        words.push_back("-address=" + server.address());
        words.push_back("-token=" + token);
        const cli::Outcome outcome = cli::type(words);
        return {static_cast<unsigned>(outcome.code), {}, outcome.error + outcome.out};
    }
    std::string file(const char* name, const std::string& text) {
        std::ofstream{folder.path() / name} << text;
        return (folder.path() / name).string();
    }

    FakeOidcProvider provider;
    LoginServer server;
    io::TemporaryDirectory folder;
};

std::string keys_of(const JsonValue& object) {
    std::string keys;
    for (const auto& member : *object.object()) keys += (keys.empty() ? "" : " ") + member.first;
    return keys;
}

TEST_F(Methods, they_have_the_json_of_nomads_api) {
    const auto empty = server.send("GET", "auth-methods", "", "");
    EXPECT_EQ(empty.body, "[]");
    EXPECT_NE(*io::find_header(empty.headers, "X-Nomad-Index"), "0");
    // This is the JSON that Nomad's Go client sends.
    const JsonValue made = server.must_put("auth-method", json_of(R"({"MaxTokenTTL": "15m0s",
        "Name": "idp", "Type": "OIDC", "TokenLocality": "local", "TokenNameFormat": "",
        "Default": true, "Config": null, "CreateTime": "0001-01-01T00:00:00Z",
        "ModifyTime": "0001-01-01T00:00:00Z", "CreateIndex": 0, "ModifyIndex": 0})"));
    EXPECT_EQ(keys_of(made),
              "Name Type TokenLocality TokenNameFormat MaxTokenTTL Default Config Hash CreateTime "
              "ModifyTime CreateIndex ModifyIndex");
    EXPECT_EQ(text_member(made, "MaxTokenTTL"), "15m0s");
    EXPECT_EQ(text_member(made, "TokenNameFormat"), "${auth_method_type}-${auth_method_name}");
    EXPECT_EQ(json_of(server.send("GET", "auth-method/idp").body), made);
    EXPECT_EQ(keys_of(json_of(server.send("GET", "auth-methods", "", "").body).array()->at(0)),
              "Name Type Default Hash CreateIndex ModifyIndex");

    const JsonValue rule =
        server.must_put("binding-rule", json_of(R"({"ID": "", "AuthMethod": "idp",
        "Selector": "nomad_engineering_team in list.groups",
        "BindType": "role", "BindName": "a"})"));
    EXPECT_EQ(keys_of(rule),
              "ID Description AuthMethod Selector BindType BindName Hash CreateTime ModifyTime "
              "CreateIndex ModifyIndex");
    EXPECT_EQ(keys_of(json_of(server.send("GET", "binding-rules").body).array()->at(0)),
              "ID Description AuthMethod Hash CreateIndex ModifyIndex");
    const std::string path = "binding-rule/" + text_member(rule, "ID");
    for (const std::string& closed :
         {path, std::string{"binding-rules"}, std::string{"auth-method/idp"}})
        EXPECT_EQ(server.send("GET", closed, "", "").status, 403U) << closed;
    EXPECT_EQ(server.put("auth-method", made, "").status, 403U);
    EXPECT_EQ(server.put(path, rule, "").status, 403U);

    EXPECT_EQ(keys_of(*server.must_put("auth-method", oidc_method(provider)).find("Config")),
              "JWTValidationPubKeys JWKSURL OIDCDiscoveryURL OIDCClientID OIDCClientSecret "
              "OIDCClientAssertion OIDCEnablePKCE OIDCDisableUserInfo OIDCScopes BoundAudiences "
              "BoundIssuer AllowedRedirectURIs DiscoveryCaPem JWKSCACert SigningAlgs "
              "ExpirationLeeway NotBeforeLeeway ClockSkewLeeway ClaimMappings ListClaimMappings "
              "VerboseLogging");
    EXPECT_EQ(server.send("DELETE", "auth-method/idp").status, 200U);
    EXPECT_TRUE(says(server.send("GET", "auth-method/idp"), 404, "ACL auth-method not found"));
    EXPECT_TRUE(says(server.send("GET", path), 404, "ACL binding rule not found"));
    EXPECT_TRUE(says(server.send("GET", "binding-rule/x"), 404, "ACL binding rule not found"));
}

TEST_F(Methods, a_mistake_is_refused_by_name) {
    const auto with = [&](const char* name, const JsonValue& value) {
        JsonValue method = oidc_method(provider);
        method.set(name, value);
        return server.put("auth-method", method);
    };
    EXPECT_TRUE(says(with("Name", "a b"), 400, "invalid name"));
    EXPECT_TRUE(says(with("Type", "SAML"), 400, "SAML"));
    EXPECT_TRUE(says(with("TokenLocality", "near"), 400, "invalid token locality"));
    EXPECT_TRUE(says(with("MaxTokenTTL", "25h"), 400, "invalid MaxTokenTTL value '25h0m0s'"));
    EXPECT_TRUE(says(with("MaxTokenTTL", ""), 400, "invalid MaxTokenTTL"));
    EXPECT_TRUE(says(with("MaxTokenTTL", "soon"), 400, "not a duration"));
    const auto set = [&](const char* name, const JsonValue& value) {
        return server.put("auth-method", oidc_method(provider, {{name, value}}));
    };
    EXPECT_TRUE(says(set("BoundAudience", list_of("a")), 400, "did you mean BoundAudiences"));
    EXPECT_TRUE(says(set("OIDCDiscoveryURL", "idp.invalid"), 400, "https://"));
    EXPECT_TRUE(says(set("OIDCClientSecret", "redacted"), 400, "none is stored"));
    EXPECT_TRUE(says(set("JWTValidationPubKeys", list_of("x")), 400, "JWTValidationPubKeys[0]"));
    EXPECT_TRUE(
        says(set("JWTValidationPubKeys", list_of(pem_of(rsa_key(), true))), 400, "private"));
    EXPECT_TRUE(
        says(set("OIDCClientAssertion", json_of(R"({"KeySource": "vault"})")), 400, "vault"));
    EXPECT_TRUE(says(
        set("OIDCClientAssertion", json_of(R"({"KeySource": "nomad", "KeyAlgorithm": "ES256"})")),
        400, "ES256"));
    EXPECT_TRUE(
        says(server.put("auth-method", LoginServer::method("JWT", {})), 400, "exactly one"));
    EXPECT_TRUE(
        says(server.put("auth-method/other", oidc_method(provider)), 400, "does not match"));
    EXPECT_EQ(with("Name", "idp").status, 200U);
    EXPECT_TRUE(says(with("Name", "second"), 400, "default method already exists: idp"));

    const JsonValue stored = server.add_rule("", "role", "ops");
    const std::string id = text_member(stored, "ID");
    EXPECT_TRUE(says(server.put("binding-rule/" + id, json_of(R"({"Description": "d"})")), 200, id))
        << "the path names the rule where the body does not";
    const auto rule_with = [&](const char* name, const char* value) {
        JsonValue rule = stored;
        rule.set(name, value);
        return server.put("binding-rule", rule);
    };
    EXPECT_TRUE(says(rule_with("Selector", "a =="), 400, "selector is invalid"));
    EXPECT_TRUE(says(rule_with("BindType", "group"), 400, "unsupported bind type"));
    EXPECT_TRUE(says(rule_with("BindType", "management"), 400, "bind name should be empty"));
    EXPECT_TRUE(says(rule_with("BindName", "${list.groups}"), 400, "list.groups"));
    EXPECT_TRUE(says(rule_with("AuthMethod", "other"), 400, "cannot update auth method"));
    EXPECT_TRUE(says(rule_with("ID", LoginServer::root), 400, "cannot find binding rule"));
}

TEST_F(Methods, the_commands_manage_them_and_log_in_with_a_jwt) {
    const std::string config =
        file("config.json", "\xef\xbb\xbf{\r\n\"JWKSURL\": \"" + provider.url() +
                                "/keys\", \"OIDCClientID\": \"x\"}\r\n");
    EXPECT_TRUE(says(type({"login"}), 1, "there is no auth method"));
    EXPECT_TRUE(says(type({"acl", "auth-method", "create", "-name=ci"}), 1, "-type"));
    const auto made = type({"acl", "auth-method", "create", "-name=ci", "-type=jwt",
                            "-token-locality=local", "-max-token-ttl=5m", "-config=@" + config});
    EXPECT_TRUE(says(made, 0, "Warning: OIDCClientID has no effect"));
    EXPECT_TRUE(says(made, 0, "Max Token TTL     = 5m0s"));
    EXPECT_TRUE(says(type({"login"}), 1, "one of these: ci"));
    EXPECT_TRUE(says(type({"acl", "auth-method", "update", "-default", "ci"}), 0, "/keys"));
    EXPECT_TRUE(
        says(type({"acl", "auth-method", "update", "-max-token-ttl=1h", "ci"}), 0, "1h0m0s"));
    EXPECT_TRUE(says(type({"acl", "auth-method", "list"}, ""), 0, "ci    JWT   true"));
    EXPECT_EQ(type({"acl", "auth-method", "info", "-t={{.Type}}", "ci"}).body, "JWT\n");

    const std::string id = text_member(
        json_of(type({"acl", "binding-rule", "create", "-auth-method=ci", "-bind-type=policy",
                      "-bind-name=read", "-description=first", "-json"})
                    .body),
        "ID");
    const std::string jwt = "-login-token=@" + file("jwt", provider.token() + "\r\n");
    const auto logged_in = type({"login", jwt}, "00000000-dead-beef-0000-000000000000");
    EXPECT_TRUE(says(logged_in, 0, "Successfully logged in via JWT and ci"));
    EXPECT_TRUE(says(logged_in, 0, "[read]"));
    EXPECT_TRUE(says(type({"login"}), 1, "-login-token"));
    EXPECT_TRUE(says(type({"login", jwt, "-type=oidc"}), 1, "has the type JWT"));

    EXPECT_TRUE(says(type({"acl", "binding-rule", "update", "-bind-type=management", id}), 0,
                     "gets a management token"));
    EXPECT_TRUE(says(type({"acl", "binding-rule", "list"}), 0, id + "  first"));
    EXPECT_TRUE(says(type({"acl", "binding-rule", "info", id}), 0, "Bind Name    = <none>"));
    EXPECT_TRUE(says(type({"acl", "binding-rule", "delete", id}), 0, "successfully deleted"));
    EXPECT_TRUE(says(type({"login", jwt}), 1, "no role or policy bindings matched"));
    EXPECT_TRUE(says(type({"acl", "auth-method", "delete", "ci"}), 0, "successfully deleted"));
    EXPECT_TRUE(says(type({"acl", "auth-method", "info", "ci"}), 1, "not found"));
}

TEST_F(Methods, login_waits_for_the_browser_and_a_redacted_secret_was_kept) {
    const JsonValue shown =
        server.must_put("auth-method", oidc_method(provider, {{"OIDCEnablePKCE", true}}));
    EXPECT_EQ(text_member(*shown.find("Config"), "OIDCClientSecret"), "redacted");
    const JsonValue again = server.must_put("auth-method/idp", shown);
    EXPECT_EQ(*again.find("CreateTime"), *shown.find("CreateTime"));
    EXPECT_EQ(*again.find("CreateIndex"), *shown.find("CreateIndex"));
    server.add_rule("ops in list.groups", "role", "ops");

    const std::string opener =
        file("browser", "#!/bin/sh\necho \"$1\" > \"$0.new\"\nmv \"$0.new\" \"$0.url\"\n");
    std::filesystem::permissions(opener, std::filesystem::perms::owner_all);
    ::setenv("BROWSER", opener.c_str(), 1);
    auto browser = std::async(std::launch::async, [&] {
        std::string url;
        for (int tries = 0; tries < 3000 && !(std::ifstream{opener + ".url"} >> url); ++tries)
            std::this_thread::sleep_for(std::chrono::milliseconds{20});
        const io::HttpFields query = query_of(url);
        const std::string back = value_in(query, "redirect_uri");
        io::HttpClientOptions options;
        options.address =
            "http://127.0.0.1:" + std::to_string(std::stoi(back.substr(back.rfind(':') + 1)));
        const auto client = io::HttpClient::create(options).value();
        const std::string target =
            "/oidc/callback?code=" + percent_encoded(provider.visit(url)) + "&state=";
        const unsigned stranger = client->request("GET", target + "other").value().status;
        (void)client->request("GET", target + value_in(query, "state"));
        return stranger;
    });
    const auto outcome = type({"login", "-oidc-callback-addr=localhost:0"}, "");
    EXPECT_EQ(browser.get(), 400U);
    ::unsetenv("BROWSER");
    EXPECT_TRUE(says(outcome, 0, "Successfully logged in via OIDC and idp"));
    EXPECT_TRUE(says(outcome, 0, "OIDC-idp"));
}

}  // namespace
}  // namespace drover::agent::login
