// Fake Consul and Vault servers on loopback. They implement the parts of the documented HTTP APIs
// that a client agent uses.
#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <set>

#include "agent/cloud/consul_vault_calls.hpp"
#include "agent/crypto/jwt.hpp"
#include "io/http/http_server.hpp"

namespace drover::agent::external {

inline Json parsed(const std::string& text) { return schema::parse_json(text).value_or(Json{}); }

inline std::string header_in(const io::HttpRequest& request, const char* name) {
    const std::string* const value = io::find_header(request.headers, name);
    return value == nullptr ? "" : *value;
}

// A mutex guards the fake server's state. Tests access that state through with().
class StandIn {
public:
    using Serve = std::function<void(const io::HttpRequest&, const io::HttpResponder&)>;

    explicit StandIn(Serve serve, const std::string& listen = "127.0.0.1:0") {
        io::HttpServerOptions options;
        options.listen = listen;
        server_ = *io::HttpServer::start(
            options, [this, serve](const io::HttpRequest& request, const io::HttpResponder& to) {
                const std::lock_guard lock{mutex_};
                seen_.push_back(request);
                if (fault_) return to.respond(*fault_);
                serve(request, to);
            });
    }

    [[nodiscard]] std::string url() const { return "http://" + server_->address(); }
    template <class Work>
    auto with(Work work) {
        const std::lock_guard lock{mutex_};
        return work();
    }
    // Makes the server answer every later request with `fault`.
    void fail_with(std::optional<io::HttpResponse> fault) {
        with([&] { fault_ = std::move(fault); });
    }
    [[nodiscard]] std::vector<io::HttpRequest> seen(const std::string& prefix) {
        auto all = with([&] { return seen_; });
        std::erase_if(all, [&](const auto& one) { return !one.path.starts_with(prefix); });
        return all;
    }

private:
    std::mutex mutex_;
    std::vector<io::HttpRequest> seen_;
    std::optional<io::HttpResponse> fault_;
    std::unique_ptr<io::HttpServer> server_;
};

struct ConsulStandIn {
    Json services = Json::Object{}, checks = Json::Object{};
    std::map<std::string, std::string> pages;  // bodies by path, for blocking queries
    std::map<std::string, Json> tokens;        // the JWT claims of each issued token
    std::uint64_t index{10};
    int logins{};
    bool has_leader{true};
    std::string last_contact_ms{"0"};  // reported for stale reads
    std::vector<std::pair<io::HttpRequest, io::HttpResponder>> blocked;
    StandIn http{[this](const auto& request, const auto& to) { serve(request, to); }};

    void publish(const std::string& path, const std::string& body, std::uint64_t new_index) {
        http.with([&] {
            pages[path] = body;
            index = new_index;
            for (const auto& [request, to] : std::exchange(blocked, {})) serve(request, to);
        });
    }

    void add_check(Json check, const std::string& id, const std::string& service) {
        check.set("ServiceID", service);
        if (checks.find(id) != nullptr) return;
        check.set("Status", "critical");
        checks.set(id, std::move(check));
    }

    void serve_agent(const std::string& path, const std::string& id, Json body) {
        if (path == "service/register") {
            body.set("Service", text_in(body, "Name"));
            services.set(text_in(body, "ID"), body);
            for (const Json& check : items_of(member(body, "Checks")))
                add_check(check, text_in(check, "CheckID"), text_in(body, "ID"));
        } else if (path == "check/register") {
            add_check(body, text_in(body, "ID"), text_in(body, "ServiceID"));
        } else if (path.starts_with("service/deregister/")) {
            services.remove(id);
            std::erase_if(*checks.object(),
                          [&](const auto& one) { return text_in(one.second, "ServiceID") == id; });
        } else if (path.starts_with("check/deregister/")) {
            checks.remove(id);
        } else if (path.starts_with("check/update/") && checks.find(id) != nullptr) {
            for (const auto& [name, value] : members_of(body)) checks.find(id)->set(name, value);
        }
    }

    void serve(const io::HttpRequest& request, const io::HttpResponder& to) {
        const std::string& path = request.path;
        const auto ok = [&](const Json& json) { to.respond({200, {}, schema::print_json(json)}); };
        if (path == "/v1/agent/self")
            return ok(
                parsed(R"({"Config":{"Version":"1.20.1","Datacenter":"east","NodeName":"c1"}})"));
        if (path == "/v1/agent/services") return ok(services);
        if (path == "/v1/agent/checks") return ok(checks);
        if (path == "/v1/acl/login") {
            const std::string token = "consul-secret-" + std::to_string(logins++);
            tokens[token] = jwt::read(text_in(parsed(request.body), "BearerToken"))->claims;
            return ok(Json::Object{{"SecretID", token}});
        }
        if (path == "/v1/acl/logout") tokens.erase(header_in(request, "X-Consul-Token"));
        if (path.starts_with("/v1/agent/"))
            serve_agent(path.substr(10), request.segments.back(), parsed(request.body));
        if (request.method != "GET") return to.respond({});
        const bool is_stale = io::find_parameter(request.query, "stale") != nullptr;
        if (!has_leader && !is_stale) return to.respond({500, {}, "No cluster leader"});
        const std::string* const after = io::find_parameter(request.query, "index");
        if (after != nullptr && *after == std::to_string(index)) {
            blocked.emplace_back(request, to);
            return;
        }
        const bool is_missing = pages[path].empty() && path.starts_with("/v1/kv/");
        to.respond({is_missing ? 404U : 200U,
                    {{"X-Consul-Index", std::to_string(index)},
                     {"X-Consul-LastContact", is_stale ? last_contact_ms : "0"}},
                    is_missing || !pages[path].empty() ? pages[path] : "null"});
    }
};

struct VaultStandIn {
    std::map<std::string, Json> tokens;  // the JWT claims of each issued token
    int logins{}, credentials{};
    bool renews_leases{true};
    StandIn http{[this](const auto& request, const auto& to) { to.respond(serve(request)); }};

    static io::HttpResponse with_token(const std::string& token) {
        return {
            200,
            {},
            R"({"auth":{"lease_duration":4,"renewable":true,"client_token":")" + token + "\"}}"};
    }

    io::HttpResponse serve_secret(const io::HttpRequest& request) {
        const std::string path = request.path.substr(4);
        const auto data = [](const std::string& json) {
            return io::HttpResponse{200, {}, R"({"data":)" + json + "}"};
        };
        if (path.starts_with("sys/internal/ui/mounts/kv2"))
            return data(R"({"type":"kv","path":"kv2/","options":{"version":"2"}})");
        if (request.target == "/v1/kv2/data/db?version=1")
            return data(R"({"data":{"word":"old"}})");
        if (path == "kv2/data/db") return data(R"({"data":{"word":"new"}})");
        if (request.target == "/v1/kv2/metadata/?list=true") return data(R"({"keys":["z","db"]})");
        if (path == "kv1/db") return data(R"({"word":"plain"})");
        if (path == "pki/issue/r") return data(R"({"ca_chain":["one","two"]})");
        if (path == "echo/it") return data(request.body);
        if (path == "auth/approle/role/app/secret-id")
            return data(R"({"secret_id_ttl":1,"secret_id":"s)" + std::to_string(++credentials) +
                        "\"}");
        const std::string lease = R"({"lease_id":"db/1","lease_duration":4,"renewable":true,)";
        if (path == "db/creds/app")
            return {
                200, {}, lease + R"("data":{"user":"u)" + std::to_string(++credentials) + "\"}}"};
        if (path == "sys/leases/renew" && renews_leases)
            return {200, {}, lease + R"("data":null})"};
        return {404, {}, R"({"errors":[]})"};
    }

    io::HttpResponse serve(const io::HttpRequest& request) {
        if (request.path == "/v1/sys/health") return {200, {}, R"({"version":"1.18.2"})"};
        if (request.path == "/v1/auth/jwt-nomad/login") {
            const Json body = parsed(request.body);
            if (text_in(body, "role") != "app") return {400, {}, R"({"errors":["no such role"]})"};
            const std::string token = "vault-secret-" + std::to_string(++logins);
            tokens[token] = jwt::read(text_in(body, "jwt"))->claims;
            return with_token(token);
        }
        const std::string token = header_in(request, "X-Vault-Token");
        if (!tokens.contains(token)) return {403, {}, R"({"errors":["permission denied"]})"};
        if (request.path == "/v1/auth/token/renew-self") return with_token(token);
        if (request.path == "/v1/auth/token/lookup-self") return {200, {}, R"({"data":{}})"};
        if (request.path != "/v1/auth/token/revoke-self") return serve_secret(request);
        tokens.erase(token);
        return {204, {}, {}};
    }
};

}  // namespace drover::agent::external
