// An in-process server with ACLs enabled, and helpers that configure it for a fake provider.
#pragma once

#include <gtest/gtest.h>

#include "tests/agent/api/dev_agent.hpp"
#include "tests/agent/server/login/provider.hpp"

namespace drover::agent::login {

inline testing::AssertionResult says(const io::HttpResponse& response, unsigned status,
                                     const std::string& part) {
    if (response.status == status && response.body.find(part) != std::string::npos)
        return testing::AssertionSuccess();
    return testing::AssertionFailure() << response.status << " " << response.body;
}

class LoginServer {
public:
    static constexpr const char* root = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

    explicit LoginServer(bool has_access_control = true) {
        configure_log(LogLevel::error, false);
        Config config = dev_config();
        config.client.enabled = false;
        config.security.acl.enabled = has_access_control;
        config.ports = {ports_.at(0), ports_.at(1), ports_.at(2)};
        agent_ = Agent::start(std::move(config), [](const std::string& reason) {
                     ADD_FAILURE() << "the agent halted: " << reason;
                 }).value();
        io::HttpClientOptions options;
        options.address = address();
        client_ = io::HttpClient::create(options).value();
        if (!has_access_control) return;
        const JsonValue secret = JsonValue::Object{{"BootstrapSecret", root}};
        for (int tries = 0; tries < 600; ++tries) {
            if (put("bootstrap", secret, "").status == 200) break;
            std::this_thread::sleep_for(std::chrono::milliseconds{50});
        }
        must_put("policy/read",
                 json_of(R"({"Name": "read", "Rules": "node { policy = \"read\" }"})"));
        must_put("role", json_of(R"({"Name": "ops", "Policies": [{"Name": "read"}]})"));
    }

    [[nodiscard]] std::string address() const { return "http://" + agent_->http_address(); }

    // `path` is relative to /v1/acl. Every response is checked not to contain the client secret.
    io::HttpResponse send(const std::string& method, const std::string& path,
                          const std::string& body = {}, const std::string& token = root) {
        io::HttpFields headers;
        if (!token.empty()) headers.emplace_back("X-Nomad-Token", token);
        io::HttpResponse response =
            client_->request(method, "/v1/acl/" + path, body, headers).value();
        EXPECT_EQ(response.body.find(FakeOidcProvider::secret), std::string::npos) << path;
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
    cluster::Ports ports_{3};
    std::unique_ptr<Agent> agent_;
    std::unique_ptr<io::HttpClient> client_;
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
