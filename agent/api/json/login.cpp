// Converts auth methods and binding rules to and from JSON. See login.hpp.
#include "agent/api/json/login.hpp"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <initializer_list>

#include "agent/api/json/acl.hpp"
#include "agent/crypto/jwt.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/near.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

constexpr int validation_keys_max = 32;

// The hash uses the modify index and not the content, so that it reveals nothing about a secret.
template <class Row>
JsonValue hashed_login_row(const Row& row, const std::string& key) {
    JsonValue json = schema::to_json_value(row, {.redact = false});
    JsonValue::Object& members = *json.object();
    members.emplace(std::ranges::find(members, "CreateTime", &JsonValue::Member::first), "Hash",
                    acl_hash({key, std::to_string(row.modify_index())}));
    return json;
}

JsonValue only_members(JsonValue json, std::initializer_list<std::string_view> names) {
    std::erase_if(*json.object(), [&](const JsonValue::Member& member) {
        return std::ranges::find(names, member.first) == names.end();
    });
    return json;
}

std::string duration_or_nothing(std::int64_t nanoseconds) {
    return nanoseconds == 0 ? std::string{} : duration_text(Duration{nanoseconds});
}

tl::unexpected<Error> unknown_config_key(const std::string& name, const schema::MessagePlan& plan) {
    std::vector<std::string> known;
    for (const schema::FieldPlan& field : plan.fields) known.push_back(field.json_name);
    const auto near = closest(name, known);
    return fail(Errc::invalid_argument, "Config has no key " + drover::quoted(name) +
                                            (near ? "; did you mean " + *near + "?" : ""));
}

// Converts durations to nanoseconds for the codec, and rejects unknown keys in nested objects.
Result<void> prepare_method_json(JsonValue& json, const google::protobuf::Descriptor& type) {
    if (json.object() == nullptr) return {};  // the codec reports the type error
    const schema::MessagePlan& plan = schema::plan_of(type);
    for (auto& [name, value] : *json.object()) {
        const schema::FieldPlan* known = plan.find(name);
        if (known == nullptr) {
            if (&type == schema::AclAuthMethod::descriptor() || value.is_null()) continue;
            return unknown_config_key(name, plan);
        }
        const google::protobuf::FieldDescriptor& field = *known->field;
        if (field.message_type() != nullptr && !field.is_repeated()) {
            if (auto good = prepare_method_json(value, *field.message_type()); !good) return good;
        } else if (value.text() != nullptr && field.options().GetExtension(schema::duration)) {
            const auto parsed = parse_duration(value.text()->empty() ? "0" : *value.text());
            if (!parsed) {
                return fail(Errc::invalid_argument,
                            known->json_name + ": " + drover::quoted(*value.text()) +
                                " is not a duration; write one such as \"10m\"");
            }
            value = std::int64_t{parsed->count()};
        }
    }
    return {};
}

Result<void> check_method_keys(const schema::AclAuthMethodConfig& config) {
    if (config.jwt_validation_pub_keys_size() > validation_keys_max)
        return fail(Errc::invalid_argument, "JWTValidationPubKeys may hold at most 32 keys");
    for (int at = 0; at < config.jwt_validation_pub_keys_size(); ++at) {
        const std::string& pem = config.jwt_validation_pub_keys(at);
        const std::string prefix = "JWTValidationPubKeys[" + std::to_string(at) + "]: ";
        // A private key is rejected because anyone who can read the auth method sees this field.
        if (pem.contains("PRIVATE KEY-----"))
            return fail(Errc::invalid_argument,
                        prefix + "it is a private key; give the public one");
        if (const auto key = jwt::key_from_pem(pem); !key)
            return fail(Errc::invalid_argument, prefix + key.error().message);
    }
    const std::string& pem = config.oidc_client_assertion().private_key().pem_key();
    if (pem.empty() || pem == state::redacted_text) return {};
    if (!pem.contains("PRIVATE KEY-----"))
        return fail(Errc::invalid_argument, "PemKey: it is not a private key in PEM form");
    const auto key = jwt::key_from_pem(pem);
    if (key) return {};
    return fail(Errc::invalid_argument, "PemKey: " + key.error().message);
}

}  // namespace

JsonValue auth_method_json(const schema::AclAuthMethod& method) {
    JsonValue json = hashed_login_row(state::redacted(method), method.name());
    json.set("MaxTokenTTL", duration_or_nothing(method.max_token_ttl()));
    if (!method.has_config()) return json;
    JsonValue& config = *json.find("Config");
    config.set("ExpirationLeeway", duration_or_nothing(method.config().expiration_leeway()));
    config.set("NotBeforeLeeway", duration_or_nothing(method.config().not_before_leeway()));
    config.set("ClockSkewLeeway", duration_or_nothing(method.config().clock_skew_leeway()));
    return json;
}

JsonValue auth_method_stub_json(const schema::AclAuthMethod& method) {
    return only_members(auth_method_json(method),
                        {"Name", "Type", "Default", "Hash", "CreateIndex", "ModifyIndex"});
}

JsonValue binding_rule_json(const schema::AclBindingRule& rule) {
    return hashed_login_row(rule, rule.id());
}

JsonValue binding_rule_stub_json(const schema::AclBindingRule& rule) {
    return only_members(binding_rule_json(rule),
                        {"ID", "Description", "AuthMethod", "Hash", "CreateIndex", "ModifyIndex"});
}

Result<schema::AclAuthMethod> auth_method_from_json(JsonValue json) {
    schema::AclAuthMethod method;
    auto good = prepare_method_json(json, *schema::AclAuthMethod::descriptor());
    if (good) good = schema::from_json_value(json, method);
    if (good) good = check_method_keys(method.config());
    if (!good) return tl::unexpected{good.error()};
    return method;
}

}  // namespace drover::agent
