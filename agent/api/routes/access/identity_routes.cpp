// /.well-known, /v1/acl/identity and /v1/client/identity. The keys stay on the servers, which do
// the signing.
#include <utility>

#include "agent/api/answers/file_answer.hpp"
#include "agent/api/answers/raw_answer.hpp"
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

JsonValue object_with(const char* name, JsonValue value) {
    JsonValue json{JsonValue::Object{}};
    json.set(name, std::move(value));
    return json;
}

// A verifier may cache this response, so it does not know a key that was activated without
// prepublishing until its cache expires.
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
    // The server checks the permission again. This check exists to identify the caller for the
    // audit log.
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
            answer_with_result(one.shared_from_this(), *node, task_request);
        });
}

}  // namespace drover::agent
