// An in-process server with ACLs enabled, and helpers that configure it for a fake provider.
#pragma once

#include <gtest/gtest.h>

#include "tests/agent/api/dev_agent.hpp"
#include "tests/agent/server/login/provider.hpp"

namespace drover::agent::login {

inline testing::AssertionResult says(const io::HttpResponse& response, unsigned status,
                                     const std::string& part) {
    if (response.status == status && response.body.contains(part))
        return testing::AssertionSuccess();
    return testing::AssertionFailure() << response.status << " " << response.body;
}

class LoginServer {
public:
    static constexpr const char* root = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

    explicit LoginServer(bool has_access_control = true)
        : agent_{[&](Config& config) {
              config.client.enabled = false;
              config.security.acl.enabled = has_access_control;
          }} {
        if (!has_access_control) return;
        const JsonValue secret = JsonValue::Object{{"BootstrapSecret", root}};
        EXPECT_TRUE(
            cluster::eventually([&] { return put("bootstrap", secret, "").status == 200; }));
        must_put("policy/read",
                 json_of(R"({"Name": "read", "Rules": "node { policy = \"read\" }"})"));
        must_put("role", json_of(R"({"Name": "ops", "Policies": [{"Name": "read"}]})"));
    }

    [[nodiscard]] std::string address() const { return "http://" + agent_.address(); }

    // `path` is relative to /v1/acl. Every response is checked not to contain the client secret.
    io::HttpResponse send(const std::string& method, const std::string& path,
                          const std::string& body = {}, const std::string& token = root) {
        io::HttpResponse response = agent_.send(method, "/v1/acl/" + path, body, token);
        EXPECT_FALSE(response.body.contains(FakeOidcProvider::secret)) << path;
        return response;
    }
    io::HttpResponse put(const std::string& path, const JsonValue& body,
                         const std::string& token = root) {
        return send("PUT", path, schema::print_json(body), token);
    }
    JsonValue must_put(const std::string& path, const JsonValue& body) {
        const io::HttpResponse response = put(path, body);
        EXPECT_EQ(response.status, 200U) << path << ": " << response.body;
        return schema::parse_json(response.body).value_or(JsonValue{});
    }

    // Builds an auth method named "idp" that maps the claims `name` and `groups`.
    static JsonValue method(const std::string& type, const JsonValue::Object& settings) {
        JsonValue config = json_of(R"({"ClaimMappings": {"name": "name"},
                                       "ListClaimMappings": {"groups": "groups"}})");
        for (const auto& [name, value] : settings) config.set(name, value);
        return JsonValue::Object{
            {"Name", "idp"},        {"Type", type},    {"TokenLocality", "local"},
            {"MaxTokenTTL", "10m"}, {"Default", true}, {"Config", config}};
    }
    JsonValue add_rule(const std::string& selector, const std::string& type,
                       const std::string& name) {
        return must_put("binding-rule", JsonValue::Object{{"AuthMethod", "idp"},
                                                          {"Selector", selector},
                                                          {"BindType", type},
                                                          {"BindName", name}});
    }
    io::HttpResponse log_in(const std::string& jwt, const std::string& old_token = "") {
        return put("login", JsonValue::Object{{"AuthMethodName", "idp"}, {"LoginToken", jwt}},
                   old_token);
    }

private:
    DevAgent agent_;
};

inline JsonValue list_of(const std::string& one) { return JsonValue::Array(1, JsonValue{one}); }

inline JsonValue oidc_method(const FakeOidcProvider& provider, const JsonValue::Object& more = {}) {
    JsonValue::Object settings{
        {"OIDCDiscoveryURL", provider.url()},
        {"OIDCClientID", FakeOidcProvider::client},
        {"OIDCClientSecret", FakeOidcProvider::secret},
        {"OIDCScopes", list_of("groups")},
        {"AllowedRedirectURIs", list_of("http://localhost:4649/oidc/callback")}};
    settings.insert(settings.end(), more.begin(), more.end());
    return LoginServer::method("OIDC", settings);
}

}  // namespace drover::agent::login
