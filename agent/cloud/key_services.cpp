#include "agent/cloud/key_services.hpp"

#include "agent/cloud/aws.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "engine/consul_vault/json.hpp"
#include "engine/consul_vault/vault_path.hpp"

namespace drover::agent::cloud {
namespace {

using consul_vault::Json;

Result<std::string> field_of(const Result<std::string>& response, const char* name) {
    if (!response) return response;
    const Json json = schema::parse_json(*response).value_or(Json{});
    std::string text =
        consul_vault::text_in(json.find("data") != nullptr ? *json.find("data") : json, name);
    if (text.empty()) return fail(Errc::corrupt, std::string{"the response has no "} + name);
    return text;
}

std::string from_base64(const std::string& text) { return base64_decoded(text).value_or(""); }

Result<std::string> call_vault(const Settings& settings, const std::string& path,
                               const Json& body) {
    io::CurlRequest request{
        std::string{trimmed_right(
            setting(settings, "address", "VAULT_ADDR", "https://127.0.0.1:8200"), "/")},
        std::chrono::seconds{10}};
    if (const std::string name = setting(settings, "tls_server_name", "VAULT_TLS_SERVER_NAME");
        !name.empty()) {
        io::Url url = io::Url::of(request.url);
        request.connect_to = std::exchange(url.host, name) + ":" + url.port;
        request.url = url.origin();
    }
    request.url += "/v1/" + percent_encoded(consul_vault::clean_vault_path(path), "/");
    request.headers = {"X-Vault-Token: " + setting(settings, "token", "VAULT_TOKEN"),
                       "X-Vault-Namespace: " + setting(settings, "namespace", "VAULT_NAMESPACE"),
                       "Content-Type: application/json"};
    request.body = schema::print_json(body);
    request.tls = {setting(settings, "tls_ca_cert", "VAULT_CACERT"),
                   {},
                   {},
                   setting(settings, "tls_client_cert", "VAULT_CLIENT_CERT"),
                   setting(settings, "tls_client_key", "VAULT_CLIENT_KEY"),
                   setting(settings, "tls_skip_verify", "VAULT_SKIP_VERIFY") != "true"};
    return fetch(std::move(request));
}

Result<std::string> call_transit(const Settings& settings, const std::string& operation,
                                 const Json& body) {
    return call_vault(settings,
                      settings.at("mount_path") + "/" + operation + "/" + settings.at("key_name"),
                      body);
}

Result<std::string> call_kms(Settings settings, const std::string& operation, const Json& body) {
    if (settings.contains("access_key"))
        settings.insert({{"access_key_id", settings["access_key"]},
                         {"secret_access_key", settings["secret_key"]}});
    return call_aws(
        settings, "kms",
        {"Content-Type: application/x-amz-json-1.1", "X-Amz-Target: TrentService." + operation},
        schema::print_json(body));
}

}  // namespace

Result<std::string> encrypt_with(const KeyService& service, std::string_view plain) {
    const std::string text = base64_encoded(plain);
    if (service.provider == "transit")
        return field_of(
            call_transit(service.settings, "encrypt", Json::Object{{"plaintext", text}}),
            "ciphertext");
    const Json body =
        Json::Object{{"KeyId", service.settings.at("kms_key_id")}, {"Plaintext", text}};
    return field_of(call_kms(service.settings, "Encrypt", body), "CiphertextBlob").map(from_base64);
}

Result<std::string> decrypt_with(const KeyService& service, const std::string& encrypted) {
    if (service.provider == "transit")
        return field_of(call_transit(service.settings, "decrypt",
                                     Json::Object{{"ciphertext", encrypted}}),
                        "plaintext")
            .map(from_base64);
    return field_of(call_kms(service.settings, "Decrypt",
                             Json::Object{{"CiphertextBlob", base64_encoded(encrypted)}}),
                    "Plaintext")
        .map(from_base64);
}

Result<void> renew_token_of(const KeyService& service) {
    auto self = call_vault(service.settings, "auth/token/renew-self", Json::Object{});
    // A token without a lease, such as a root token, needs no renewal.
    if (self || self.error().message.contains("answered 400")) return {};
    return tl::unexpected{self.error()};
}

}  // namespace drover::agent::cloud
