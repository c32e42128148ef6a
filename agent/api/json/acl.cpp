// Converts ACL objects to and from JSON, with the members in Nomad's order. See acl.hpp.
#include "agent/api/json/acl.hpp"

#include <utility>

#include "agent/crypto/digests.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

// Inserts the member "Hash" before the member `next`.
JsonValue with_hash_before(JsonValue json, std::string_view next, std::string hash) {
    JsonValue::Object members;
    for (auto& member : *json.object()) {
        if (member.first == next) members.emplace_back("Hash", hash);
        members.push_back(std::move(member));
    }
    return members;
}

// The hash excludes the token's secret, because lists show the hash.
JsonValue hashed_token(const schema::AclToken& token, bool shows_secret) {
    std::vector<std::string> parts{token.name(), token.type(), token.global() ? "global" : "local"};
    parts.insert(parts.end(), token.policies().begin(), token.policies().end());
    for (const schema::AclRoleLink& role : token.roles()) parts.push_back(role.id());
    JsonValue json = schema::to_json_value(token, {.redact = !shows_secret});
    json.remove("ExpirationTTL");
    if (token.policies().empty() && !token.roles().empty())
        json.set("Policies", JsonValue::Array{});
    return with_hash_before(std::move(json), "CreateTime", acl_hash(parts));
}

}  // namespace

std::string acl_hash(const std::vector<std::string>& parts) {
    std::string all;
    for (const std::string& part : parts) all += std::to_string(part.size()) + ':' + part;
    return base64_encoded(login::sha256_of(all));
}

JsonValue token_json(const schema::AclToken& token) {
    JsonValue json = hashed_token(token, true);
    const Duration lifetime{token.expiration_ttl()};
    JsonValue::Object& members = *json.object();
    members.emplace(members.begin(), "ExpirationTTL",
                    lifetime == Duration::zero() ? std::string{} : duration_text(lifetime));
    return json;
}

JsonValue token_stub_json(const schema::AclToken& token) {
    JsonValue json = hashed_token(token, false);
    json.remove("SecretID");
    return json;
}

// List responses omit the rules, so the hash uses the modify index in their place.
JsonValue policy_stub_json(const schema::AclPolicy& policy) {
    JsonValue json = schema::to_json_value(policy);
    json.remove("Rules");
    return with_hash_before(std::move(json), "CreateIndex",
                            acl_hash({policy.name(), std::to_string(policy.modify_index())}));
}

JsonValue policy_json(const schema::AclPolicy& policy) {
    JsonValue json = policy_stub_json(policy);
    JsonValue::Object& members = *json.object();
    members.insert(members.begin() + 2,
                   {{"Rules", policy.rules()}, {"RulesJSON", policy_rules_json(policy.rules())}});
    return json;
}

JsonValue role_json(const schema::AclRole& role) {
    std::vector<std::string> parts{role.name(), role.description()};
    for (const schema::AclPolicyLink& policy : role.policies()) parts.push_back(policy.name());
    JsonValue json = schema::to_json_value(role);
    if (role.policies().empty()) json.set("Policies", JsonValue::Array{});
    return with_hash_before(std::move(json), "CreateIndex", acl_hash(parts));
}

Result<schema::AclToken> token_from_json(JsonValue json) {
    const JsonValue* const lifetime = member_of(json, "ExpirationTTL");
    if (lifetime != nullptr && lifetime->text() != nullptr) {
        const std::string ttl_text = *lifetime->text();
        const auto parsed = parse_duration(ttl_text.empty() ? "0" : ttl_text);
        if (!parsed) {
            return fail(Errc::invalid_argument, "ExpirationTTL: " + drover::quoted(ttl_text) +
                                                    " is not a duration; write one such as \"8h\"");
        }
        for (auto& member : *json.object()) {
            if (&member.second == lifetime) member.second = std::int64_t{parsed->count()};
        }
    }
    schema::AclToken token;
    if (auto read = schema::from_json_value(json, token); !read)
        return tl::unexpected{read.error()};
    return token;
}

}  // namespace drover::agent
