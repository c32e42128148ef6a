// `acl auth-method`: manages the identity providers that users and programs can log in with.
#include <algorithm>
#include <iostream>

#include "agent/api/json/login.hpp"
#include "agent/cli/commands/acl/acl_token.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/acl/auth_method.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;
using MethodLines = std::vector<std::pair<std::string, std::string>>;

constexpr const char* auth_method_path = "/v1/acl/auth-method/";

const std::vector<FlagSpec>& auth_method_flags() {
    static const std::vector<FlagSpec> flags{
        {"type", true, "type of the auth method: OIDC or JWT"},
        {"token-locality", true, "locality of the issued tokens: local or global"},
        {"token-name-format", true,
         "name format of the issued tokens (default ${auth_method_type}-${auth_method_name})"},
        {"max-token-ttl", true, "lifetime of the issued tokens, such as 8h"},
        {"default", false, "make this auth method the default for `drover login`"},
        {"config", true, "configuration of the auth method: JSON, @FILE, or - for standard input"}};
    return flags;
}

std::vector<FlagSpec> with_auth_method_flags(std::vector<FlagSpec> flags) {
    flags.insert(flags.end(), auth_method_flags().begin(), auth_method_flags().end());
    flags.insert(flags.end(), {json_flag, template_flag});
    return flags;
}

// ---- output

std::string setting_text(const JsonValue& value) {
    if (value.text() != nullptr) return *value.text();
    if (value.boolean() != nullptr) return *value.boolean() ? "true" : "false";
    std::string all;
    for (const JsonValue& one : elements(value))
        all += (all.empty() ? "" : ",") + setting_text(one);
    if (value.object() == nullptr) return all;
    for (const auto& [key, one] : *value.object())
        all += (all.empty() ? "{" : "; {") + key + ": " + setting_text(one) + "}";
    return all;
}

// Each pair in `lines` holds a label and the name of the JSON field to print beside it.
std::string settings_text(const JsonValue& json, MethodLines lines) {
    for (auto& [label, value] : lines) {
        const bool is_duration = value.ends_with("Leeway");
        const JsonValue& member = at(json, value);
        value =
            member.integer() != nullptr ? std::to_string(*member.integer()) : setting_text(member);
        if (is_duration && value.empty()) value = "0s";
        if (value.ends_with('\n')) value.pop_back();  // a PEM key ends with a newline
    }
    return key_values(lines);
}

int print_auth_method(const Invocation& invocation, const JsonValue& method) {
    if (const auto code = print_as_asked(invocation, method)) return *code;
    std::cout << settings_text(method, {{"Name", "Name"},
                                        {"Type", "Type"},
                                        {"Locality", "TokenLocality"},
                                        {"Max Token TTL", "MaxTokenTTL"},
                                        {"Token Name Format", "TokenNameFormat"},
                                        {"Default", "Default"},
                                        {"Create Index", "CreateIndex"},
                                        {"Modify Index", "ModifyIndex"}});
    if (at(method, "Config").is_null()) return 0;
    std::cout << "\nAuth Method Config\n\n"
              << settings_text(at(method, "Config"),
                               {{"JWT Validation Public Keys", "JWTValidationPubKeys"},
                                {"JWKS URL", "JWKSURL"},
                                {"OIDC Discovery URL", "OIDCDiscoveryURL"},
                                {"OIDC Client ID", "OIDCClientID"},
                                {"OIDC Client Secret", "OIDCClientSecret"},
                                {"OIDC Enable PKCE", "OIDCEnablePKCE"},
                                {"OIDC Disable UserInfo", "OIDCDisableUserInfo"},
                                {"OIDC Scopes", "OIDCScopes"},
                                {"Bound audiences", "BoundAudiences"},
                                {"Bound issuer", "BoundIssuer"},
                                {"Allowed redirects URIs", "AllowedRedirectURIs"},
                                {"Discovery CA pem", "DiscoveryCaPem"},
                                {"JWKS CA cert", "JWKSCACert"},
                                {"Signing algorithms", "SigningAlgs"},
                                {"Expiration Leeway", "ExpirationLeeway"},
                                {"NotBefore Leeway", "NotBeforeLeeway"},
                                {"ClockSkew Leeway", "ClockSkewLeeway"},
                                {"Claim mappings", "ClaimMappings"},
                                {"List claim mappings", "ListClaimMappings"},
                                {"Verbose logging", "VerboseLogging"}});
    const JsonValue& assertion = at(at(method, "Config"), "OIDCClientAssertion");
    if (assertion.is_null()) return 0;
    std::cout << settings_text(assertion, {{"OIDC Client Assertion KeySource", "KeySource"},
                                           {"OIDC Client Assertion Algorithm", "KeyAlgorithm"},
                                           {"OIDC Client Assertion Audience", "Audience"},
                                           {"OIDC Client Assertion Key", "PrivateKey"},
                                           {"OIDC Client Assertion Headers", "ExtraHeaders"}});
    return 0;
}

void warn_about_auth_method(const JsonValue& json) {
    const auto method = auth_method_from_json(json);
    if (!method) return;
    for (const std::string& warning : acl::auth_method_warnings(*method))
        std::cerr << "Warning: " << warning << '\n';
    const schema::AclAuthMethodConfig& config = method->config();
    if (method->type() == "JWT" && config.bound_audiences().empty()) {
        std::cerr << "Warning: without BoundAudiences, a JWT that was issued for any other service "
                     "is accepted too\n";
    }
    if (method->type() == "OIDC" && config.allowed_redirect_uris().empty()) {
        std::cerr << "Warning: nobody can log in without AllowedRedirectURIs; `drover login` needs "
                     "http://localhost:4649/oidc/callback\n";
    }
}

// ---- create and update

Result<JsonValue> read_method_config(const std::string& given) {
    const bool is_file = given.starts_with('@');
    const auto source = is_file || given == "-" ? read_source(is_file ? given.substr(1) : given)
                                                : Result<std::string>{given};
    if (!source) return tl::unexpected{source.error()};
    auto json = schema::parse_json(*source, {.rejects_invalid_text = true});
    if (json && json->object() != nullptr) return json;
    return fail(Errc::invalid_argument,
                (json ? "it is not a JSON object" : json.error().message) +
                    (is_file || given == "-" ? "" : "; write @FILE to read a file"));
}

// Overwrites the fields of `method` that the flags set, and sends the method to the servers.
int write_method_by_flags(const Invocation& invocation, JsonValue method,
                          const std::string& doing) {
    const Flags& flags = invocation.flags;
    for (const auto& [member, value] : flags.renamed({{"type", "Type"},
                                                      {"token-locality", "TokenLocality"},
                                                      {"token-name-format", "TokenNameFormat"},
                                                      {"max-token-ttl", "MaxTokenTTL"}}))
        method.set(member, value);
    if (text(method, "Type") == "oidc") method.set("Type", "OIDC");
    if (text(method, "Type") == "jwt") method.set("Type", "JWT");
    method.set("Default", flags.on("default", truth(method, "Default")));
    if (const std::string* given = flags.value("config"))
        method.set("Config", or_fail(read_method_config(*given), "Error reading -config"));
    const Reply reply = acl_reply(
        invocation.api->put(auth_method_path + segment(text(method, "Name")), method), doing);
    warn_about_auth_method(reply.json);
    return print_auth_method(invocation, reply.json);
}

// ---- commands

int auth_method_create(const Invocation& invocation) {
    for (const char* flag : {"name", "type", "token-locality", "max-token-ttl", "config"}) {
        const std::string* given = invocation.flags.value(flag);
        if (given == nullptr || given->empty()) {
            return report_error(std::string{"An auth method needs -"} + flag +
                                ". `drover acl auth-method create -help` says more.");
        }
    }
    return write_method_by_flags(invocation,
                                 JsonValue::Object{{"Name", *invocation.flags.value("name")}},
                                 "creating ACL auth method");
}

int auth_method_update(const Invocation& invocation) {
    if (std::ranges::none_of(auth_method_flags(), [&](const FlagSpec& flag) {
            return invocation.flags.value(flag.name) != nullptr;
        })) {
        return report_error(
            "Give at least one option to change. `drover acl auth-method update -help` lists "
            "them.");
    }
    const Reply stored =
        acl_reply(invocation.api->get(auth_method_path + segment(invocation.arguments()[0])),
                  "reading ACL auth method");
    // The servers keep the stored value of every field that the request omits.
    return write_method_by_flags(invocation,
                                 JsonValue::Object{{"Name", text(stored.json, "Name")},
                                                   {"Default", truth(stored.json, "Default")}},
                                 "updating ACL auth method");
}

int auth_method_delete(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    acl_reply(invocation.api->remove(auth_method_path + segment(name)), "deleting ACL auth method");
    std::cout << "ACL auth method " << name << " successfully deleted\n";
    return 0;
}

int auth_method_info(const Invocation& invocation) {
    const Reply reply =
        acl_reply(invocation.api->get(auth_method_path + segment(invocation.arguments()[0])),
                  "reading ACL auth method");
    return print_auth_method(invocation, reply.json);
}

int auth_method_list(const Invocation& invocation) {
    const Reply reply =
        acl_reply(invocation.api->get("/v1/acl/auth-methods"), "listing ACL auth methods");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{Row{"Name", "Type", "Default"}};
    for (const JsonValue& one : elements(reply.json))
        rows.push_back(Row{text(one, "Name"), text(one, "Type"), setting_text(at(one, "Default"))});
    std::cout << (rows.size() == 1 ? "No ACL auth methods found\n" : columns(rows));
    return 0;
}

}  // namespace

std::vector<Command> acl_auth_method_commands() {
    return {
        {.names = {"acl auth-method create"},
         .summary = "Create an auth method for logging in with an identity provider",
         .help = "The options -name, -type, -token-locality, -max-token-ttl and -config are "
                 "required. The auth method's binding rules determine the permissions of a login. "
                 "An existing auth method with the same name is replaced.",
         .flags = with_auth_method_flags(
             {{"name", true, "name of the auth method: letters, digits and dashes"}}),
         .run = auth_method_create},
        {.names = {"acl auth-method delete"},
         .usage = "[options] <name>",
         .summary = "Delete an auth method and its binding rules",
         .help = "Tokens that the deleted auth method has issued stay valid until they expire.",
         .run = auth_method_delete},
        {.names = {"acl auth-method info"},
         .usage = "[options] <name>",
         .summary = "Show an auth method, without its secrets",
         .flags = {json_flag, template_flag},
         .run = auth_method_info},
        {.names = {"acl auth-method list"},
         .summary = "List auth methods",
         .help = "Listing auth methods needs no ACL token.",
         .flags = {json_flag, template_flag},
         .run = auth_method_list},
        {.names = {"acl auth-method update"},
         .usage = "[options] <name>",
         .summary = "Change an auth method",
         .help =
             "Only the fields that you set with options change. -config replaces the whole "
             "configuration, but a secret that you give as \"redacted\" keeps its stored value.",
         .flags = with_auth_method_flags({}),
         .run = auth_method_update},
    };
}

}  // namespace drover::agent::cli
