// Encrypts and decrypts the secrets of auth methods. See method_secrets.hpp.
#include "agent/server/keyring/method_secrets.hpp"

#include "engine/base/quoted.hpp"
#include "engine/control/keys/key_policy.hpp"

namespace drover::agent::secrets {
namespace {

// These names are part of the stored format, and must not change.
constexpr const char* client_secret_field = "OIDCClientSecret";
constexpr const char* pem_key_field = "PemKey";

// Returns the associated data for AES-GCM. It cannot collide with a variable's, because a
// variable's path contains no zero byte.
std::string secret_context(const std::string& key_id, const std::string& method,
                           const char* field) {
    return key_id + "auth-method" + '\0' + method + '\0' + field;
}

const std::string& pem_key_of(const schema::AclAuthMethod& method) {
    return method.config().oidc_client_assertion().private_key().pem_key();
}

std::string& pem_key_in(schema::AclAuthMethodConfig& config) {
    return *config.mutable_oidc_client_assertion()->mutable_private_key()->mutable_pem_key();
}

// Encrypts `plain`, then zeroes and clears it.
schema::SealedSecret sealed_secret(const UsableKey& key, const std::string& method,
                                   const char* field, std::string& plain) {
    schema::SealedSecret secret;
    secret.set_key_id(key.id.raw());
    secret.set_plain_size(static_cast<std::uint32_t>(plain.size()));
    secret.set_sealed(encrypt_bytes(key.encryption, SecretBytes::take(plain).reveal(),
                                    secret_context(secret.key_id(), method, field)));
    plain.clear();
    return secret;
}

Result<std::string> opened_secret(const KeySet& keys, const std::string& method, const char* field,
                                  const schema::SealedSecret& secret) {
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::internal, std::string{field} + " of auth method " +
                                        drover::quoted(method) + " cannot be decrypted: " + why);
    };
    const auto key = keys.find(secret.key_id());
    if (!key) return refuse(key.error().message);
    const auto plain = decrypt_bytes((*key)->encryption, secret.sealed(),
                                     secret_context(secret.key_id(), method, field));
    if (!plain) return refuse(plain.error().message);
    return std::string{plain->reveal()};
}

}  // namespace

Result<void> seal_secrets(const KeySet& keys, schema::AclAuthMethod& method) {
    if (!control::has_plain_secrets(method)) return {};
    const auto key = keys.active();
    if (!key) return tl::unexpected{key.error()};
    schema::AclAuthMethodConfig& config = *method.mutable_config();
    if (control::is_plain_secret(config.oidc_client_secret())) {
        *config.mutable_sealed_client_secret() = sealed_secret(
            **key, method.name(), client_secret_field, *config.mutable_oidc_client_secret());
    }
    if (control::is_plain_secret(pem_key_of(method))) {
        *config.mutable_sealed_pem_key() =
            sealed_secret(**key, method.name(), pem_key_field, pem_key_in(config));
    }
    return {};
}

Result<void> open_secrets(const KeySet& keys, schema::AclAuthMethod& method) {
    if (method.config().has_sealed_client_secret()) {
        auto plain = opened_secret(keys, method.name(), client_secret_field,
                                   method.config().sealed_client_secret());
        if (!plain) return tl::unexpected{plain.error()};
        method.mutable_config()->set_oidc_client_secret(std::move(*plain));
        method.mutable_config()->clear_sealed_client_secret();
    }
    if (method.config().has_sealed_pem_key()) {
        auto plain =
            opened_secret(keys, method.name(), pem_key_field, method.config().sealed_pem_key());
        if (!plain) return tl::unexpected{plain.error()};
        pem_key_in(*method.mutable_config()) = std::move(*plain);
        method.mutable_config()->clear_sealed_pem_key();
    }
    return {};
}

}  // namespace drover::agent::secrets
