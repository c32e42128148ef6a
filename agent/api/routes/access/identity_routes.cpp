// /.well-known, /v1/acl/identity and /v1/client/identity. The keys stay on the servers, which do
// the signing.
#include <utility>

#include "agent/api/answers/file_answer.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

std::shared_ptr<schema::Request> identity_call(const Exchange& exchange, const char* name) {
    auto request = exchange.envelope();
    request->mutable_host_call()->set_name(name);
    return request;
}

// A verifier may cache this response, so it does not know a key that was activated without
// prepublishing until its cache expires.
void answer_public_keys(Exchange& one, const schema::Response& response) {
    one.responder().respond(
        {200,
         {{"Content-Type", "application/json"}, {"Cache-Control", "max-age=900"}},
         response.host_answer()});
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

void show_public_keys(const ExchangePtr& exchange) {
    exchange->ask(identity_call(*exchange, secrets::public_keys_call), answer_public_keys);
}

void show_oidc_discovery(const ExchangePtr& exchange) {
    exchange->ask(identity_call(*exchange, secrets::issuer_call), answer_discovery);
}

void make_introduction_token(const ExchangePtr& exchange) {
    const auto body =
        exchange->request().body.empty() ? std::optional{JsonValue{}} : exchange->body();
    if (!body) return;
    const auto payload = introduction_payload(*body);
    if (!payload) return exchange->fail(400, payload.error().message);
    auto request = identity_call(*exchange, secrets::introduction_call);
    request->mutable_host_call()->set_payload(schema::print_json(*payload));
    // The server checks the permission again. This check exists to identify the caller for the
    // audit log.
    exchange->require("node:write", [request](Exchange& allowed) {
        allowed.ask(request, [](Exchange& one, const schema::Response& response) {
            one.answer(JsonValue::Object{{"JWT", response.host_answer()}}, &response);
        });
    });
}

// A read shows the node's identity, and a write renews it.
void ask_for_node_identity(const ExchangePtr& exchange) {
    const bool renews = exchange->is_write();
    std::string requested_node = exchange->text("node_id");
    if (renews && !exchange->request().body.empty()) {
        const auto body = exchange->body();
        if (!body) return;
        const JsonValue* const id = member_of(*body, "NodeID");
        if (requested_node.empty() && id != nullptr && id->text() != nullptr)
            requested_node = *id->text();
    }
    const TaskRequest task_request{
        {}, renews ? TaskRequest::Kind::renew_identity : TaskRequest::Kind::tell_identity};
    exchange->require(
        required_capability(task_request), [requested_node, task_request](Exchange& one) {
            const std::string named =
                requested_node.empty() ? one.backend().facts().node_id : requested_node;
            if (named.empty()) return one.fail(400, "No local Node and node_id not provided");
            const auto node = Uuid::from_text(named);
            if (!node) return one.fail(404, "Unknown node " + drover::quoted(named));
            answer_task_request(one.shared_from_this(), *node, task_request);
        });
}

}  // namespace

Routes identity_routes() {
    return {
        {on_get, "/.well-known/jwks.json", show_public_keys, anyone},
        {on_get, "/.well-known/openid-configuration", show_oidc_discovery, anyone},
        {on_write, "/v1/acl/identity/client-introduction-token", make_introduction_token,
         "node:write", free_form, replicated(large_body())},
        {on_get, "/v1/client/identity", ask_for_node_identity, "node:read"},
        {on_write, "/v1/client/identity/renew", ask_for_node_identity, "node:write", free_form,
         small_body()},
    };
}

}  // namespace drover::agent
