// /.well-known, /v1/acl/identity and /v1/client/identity. A server's host holds the keys and signs.
#include <mutex>
#include <utility>

#include "agent/api/answer_as_is.hpp"
#include "agent/api/body.hpp"
#include "agent/api/held_identity.hpp"
#include "agent/api/routes.hpp"
#include "agent/secrets/call_names.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "io/clock.hpp"
#include "io/durable_file.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

std::shared_ptr<schema::Request> identity_call(const Exchange& exchange, const char* name) {
    auto request = exchange.envelope();
    request->mutable_host_call()->set_name(name);
    return request;
}

JsonValue object_with(const char* name, JsonValue value) {
    JsonValue json{JsonValue::Object{}};
    json.set(name, std::move(value));
    return json;
}

// A key that an operator makes active at once is unknown to a verifier until its cache ends.
void answer_public_keys(Exchange& one, const schema::Response& response) {
    answer_as_is(one, 200, response.host_answer(),
                 {{"Content-Type", "application/json"}, {"Cache-Control", "max-age=900"}});
}

void answer_discovery(Exchange& one, const schema::Response& response) {
    const std::string& issuer = response.host_answer();
    if (issuer.empty()) return one.fail(404, "OIDC Discovery endpoint disabled");
    const auto list = [](std::initializer_list<const char*> words) {
        return JsonValue::Array(words.begin(), words.end());
    };
    one.answer(JsonValue::Object{
        {"issuer", issuer},
        {"jwks_uri", issuer + (issuer.ends_with('/') ? "" : "/") + ".well-known/jwks.json"},
        {"id_token_signing_alg_values_supported", list({"RS256", "EdDSA"})},
        {"response_types_supported", list({"code"})},
        {"subject_types_supported", list({"public"})}});
}

Result<JsonValue> introduction_payload(const JsonValue& body) {
    JsonValue payload{JsonValue::Object{}};
    for (const std::string name : {"NodeName", "NodePool"}) {
        const JsonValue* const value = member_of(body, name);
        if (value == nullptr) continue;
        if (value->text() == nullptr || value->text()->size() > 256)
            return fail(Errc::invalid_argument, name + ": expected at most 256 characters of text");
        payload.set(name, *value);
    }
    const JsonValue* const ttl = member_of(body, "TTL");
    if (ttl == nullptr || *ttl == JsonValue{""}) return payload;
    const auto time = ttl->text() != nullptr ? parse_duration(*ttl->text()) : std::nullopt;
    if (!time && ttl->integer() == nullptr)
        return fail(Errc::invalid_argument, "TTL: expected a duration such as \"5m\"");
    payload.set("TTL", time ? time->count() : *ttl->integer());
    return payload;
}

std::filesystem::path in_client_dir(const Exchange& exchange, const char* name) {
    return std::filesystem::path{exchange.backend().config().client_dir()} / name;
}

void keep_node_identity(Exchange& one, const std::string& token, bool renews) {
    static std::mutex writing;  // two writers would share one temporary file
    const std::lock_guard lock{writing};
    const auto held = HeldIdentity::of(token, io::wall_now());
    if (!held) return one.fail(500, held.error().message);
    if (auto saved = held->save(in_client_dir(one, node_identity_file)); !saved)
        return one.fail(500, saved.error().message);
    one.answer(renews ? JsonValue{JsonValue::Object{}} : object_with("Claims", held->claims));
}

// The caller's right is checked. The call is the node's own, with the node's secret.
void fetch_node_identity(Exchange& exchange, bool renews) {
    constexpr std::size_t uuid_text_size = 36;
    const auto secret = io::read_file(in_client_dir(exchange, "secret-id"), 0, uuid_text_size);
    if (!secret) return exchange.fail(500, secret.error().message);
    auto request = identity_call(exchange, secrets::node_identity_call);
    schema::Authentication& who = *request->mutable_authentication();
    who.Clear();
    who.set_node_id(raw_id(exchange.backend().facts().node_id).value_or(""));
    who.set_node_secret(Uuid::from_text(*secret).value_or(Uuid{}).text());
    exchange.ask(std::move(request), [renews](Exchange& one, const schema::Response& response) {
        const auto keep = [self = one.shared_from_this(), token = response.host_answer(), renews] {
            keep_node_identity(*self, token, renews);
        };
        if (!one.backend().offer(keep)) one.fail(429, "this agent is busy; try again later");
    });
}

void serve_node_identity(Exchange& exchange, const std::string& wanted, bool renews) {
    const std::string own = exchange.backend().facts().node_id;
    if (wanted.empty() && own.empty())
        return exchange.fail(400, "No local Node and node_id not provided");
    if (!wanted.empty() && wanted != own) {
        return exchange.fail(501, "node_id " + drover::quoted(wanted) +
                                      ": an agent tells only the identity of its own node; ask "
                                      "the agent of that node, with -address");
    }
    const auto held = HeldIdentity::load(in_client_dir(exchange, node_identity_file));
    if (renews || !held || held->is_due(io::wall_now()))
        return fetch_node_identity(exchange, renews);
    exchange.answer(object_with("Claims", held->claims));
}

}  // namespace

void route_well_known(const ExchangePtr& exchange, const Rest& rest) {
    const bool wants_keys = rest == Rest{"jwks.json"};
    if (!wants_keys && rest != Rest{"openid-configuration"}) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request =
        identity_call(*exchange, wants_keys ? secrets::public_keys_call : secrets::issuer_call);
    exchange->ask(std::move(request), wants_keys ? answer_public_keys : answer_discovery);
}

void route_introduction(const ExchangePtr& exchange, const Rest& rest) {
    if (rest != Rest{"client-introduction-token"}) return exchange->fail(404, "");
    if (!exchange->is_write()) return exchange->invalid_method();
    const auto body =
        exchange->request().body.empty() ? std::optional{JsonValue{}} : exchange->body();
    if (!body) return;
    const auto payload = introduction_payload(*body);
    if (!payload) return exchange->fail(400, payload.error().message);
    auto request = identity_call(*exchange, secrets::introduction_call);
    request->mutable_host_call()->set_payload(schema::print_json(*payload));
    // The server checks the right again. This check tells the audit log who has asked.
    exchange->require("node:write", [request](Exchange& allowed) {
        allowed.ask(request, [](Exchange& one, const schema::Response& response) {
            one.answer(object_with("JWT", response.host_answer()), &response);
        });
    });
}

void route_node_identity(const ExchangePtr& exchange, const Rest& rest) {
    const bool renews = rest == Rest{"renew"};
    if (!renews && !rest.empty()) return exchange->fail(404, "");
    if (renews ? !exchange->is_write() : !exchange->is_get()) return exchange->invalid_method();
    std::string wanted = exchange->text("node_id");
    if (renews && !exchange->request().body.empty()) {
        const auto body = exchange->body();
        if (!body) return;
        const JsonValue* const id = member_of(*body, "NodeID");
        if (wanted.empty() && id != nullptr && id->text() != nullptr) wanted = *id->text();
    }
    exchange->require(renews ? "node:write" : "node:read", [wanted, renews](Exchange& one) {
        serve_node_identity(one, wanted, renews);
    });
}

}  // namespace drover::agent
