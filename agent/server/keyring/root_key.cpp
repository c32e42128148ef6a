// Generates, wraps and unwraps root keys. See root_key.hpp. The key material is a JSON object that
// every later release must be able to read:
//   Wrapped   the encryption key and the DER signing key, encrypted with the id as context
//   Key       the wrapping key itself, or
//   KeyFile   the path of the wrapping key's file on the server that generated the root key, or
//   Services  the wrapping key as each key service has encrypted it (level 5)
#include "agent/server/keyring/root_key.hpp"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <algorithm>
#include <utility>

#include "agent/cloud/key_services.hpp"
#include "agent/crypto/digests.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/quoted.hpp"
#include "engine/consul_vault/json.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/schema/json/json_members.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent::secrets {
namespace {

constexpr std::size_t key_file_bytes_max = 4096;
constexpr std::size_t rsa_bits = 2048;

Result<SecretBytes> cipher_key_from(std::string_view base64) {
    auto bytes = base64_decoded(base64);
    if (!bytes || bytes->size() != cipher_key_size)
        return fail(Errc::corrupt, "it does not hold 32 bytes in base64");
    return SecretBytes::take(*bytes);
}

Result<SecretBytes> fresh_keys(std::string_view algorithm) {
    const jwt::Key signing{algorithm == with_eddsa
                               ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                               : EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", rsa_bits),
                           EVP_PKEY_free};
    const int size = signing ? i2d_PrivateKey(signing.get(), nullptr) : 0;
    if (size <= 0) return fail(Errc::internal, "OpenSSL could not generate a signing key");
    SecretBytes both = SecretBytes::random(cipher_key_size + static_cast<std::size_t>(size));
    unsigned char* der = both.data() + cipher_key_size;
    if (i2d_PrivateKey(signing.get(), &der) != size)
        return fail(Errc::internal, "OpenSSL could not encode a signing key");
    return both;
}

Result<SecretBytes> key_from_services(const schema::JsonValue& copies,
                                      const KeyProtection& protection) {
    std::string problems;
    for (const schema::JsonValue& copy : consul_vault::items_of(copies)) {
        const std::string provider = text_member(copy, "Provider");
        Result<std::string> key = fail(Errc::not_found, "this server has no such block");
        for (const KeyService& service : protection.services) {
            if (service.provider == provider)
                key = cloud::decrypt_with(service,
                                          base64_decoded(text_member(copy, "Key")).value_or(""));
            if (key && key->size() == cipher_key_size) return SecretBytes::take(*key);
        }
        problems += "; keyring " + drover::quoted(provider) + ": " +
                    (key ? "its key is damaged" : key.error().message);
    }
    return fail(Errc::internal, "no key service unwraps it" + problems);
}

Result<SecretBytes> unwrap_material(const schema::RootKey& stored,
                                    const KeyProtection& protection) {
    const auto material = schema::parse_json(stored.material());
    if (!material) return fail(Errc::corrupt, "its stored form is damaged");
    const std::string& key_file = protection.key_file;
    const std::string original_key_file = text_member(*material, "KeyFile");
    if (!original_key_file.empty() && key_file.empty()) {
        return fail(Errc::internal, "it is wrapped by the key file " + original_key_file +
                                        "; copy that file to this server and name it as key_file "
                                        "in a block keyring \"aead\"");
    }
    const schema::JsonValue* const copies = material->find("Services");
    const auto wrapping = copies != nullptr ? key_from_services(*copies, protection)
                          : original_key_file.empty()
                              ? cipher_key_from(text_member(*material, "Key"))
                              : read_key_file(key_file);
    if (!wrapping) return tl::unexpected{wrapping.error()};
    const auto wrapped = base64_decoded(text_member(*material, "Wrapped"));
    auto both = decrypt_bytes(*wrapping, wrapped.value_or(""), stored.id());
    if (both || original_key_file.empty()) return both;
    return fail(Errc::internal, "it is wrapped by the key file " + original_key_file + ", and " +
                                    key_file +
                                    " on this server holds another key; put a copy of the "
                                    "original there");
}

}  // namespace

Result<void> wrap_root_key(const SecretBytes& both, const KeyProtection& protection,
                           schema::RootKey& key) {
    using Json = schema::JsonValue;
    const bool uses_file = !protection.empty() && !protection.has_active_service();
    const auto wrapping = uses_file ? read_key_file(protection.key_file)
                                    : Result<SecretBytes>{SecretBytes::random(cipher_key_size)};
    if (!wrapping) return tl::unexpected{wrapping.error()};
    Json material = Json::Object{
        {"Wrapped", base64_encoded(encrypt_bytes(*wrapping, both.reveal(), key.id()))}};
    if (protection.empty()) material.set("Key", base64_encoded(wrapping->reveal()));
    if (uses_file) material.set("KeyFile", protection.key_file);
    Json::Array copies;
    for (const KeyService& service : protection.services) {
        if (!service.is_active) continue;
        const auto copy = cloud::encrypt_with(service, wrapping->reveal());
        if (!copy)
            return fail(Errc::internal, "keyring " + drover::quoted(service.provider) + ": " +
                                            copy.error().message);
        copies.emplace_back(
            Json::Object{{"Provider", service.provider}, {"Key", base64_encoded(*copy)}});
    }
    if (!copies.empty()) material.set("Services", std::move(copies));
    key.set_material(schema::print_json(material));
    return {};
}

Result<SecretBytes> read_key_file(const std::string& key_file) {
    const auto refuse = [&](const std::string& why) {
        return fail(
            Errc::internal,
            "keyring.key_file " + key_file + ": " + why +
                "; every server needs the same file, and `openssl rand -base64 32` generates one");
    };
    auto bytes = io::read_whole_file(key_file, key_file_bytes_max);
    if (!bytes) return refuse(bytes.error().message);
    auto text = hcl::utf8_text(std::move(*bytes));
    if (!text) return refuse(text.error());
    std::erase_if(*text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    auto key = cipher_key_from(SecretBytes::take(*text).reveal());
    if (!key) return refuse(key.error().message);
    return key;
}

Result<schema::RootKey> generate_root_key(std::string_view algorithm,
                                          const KeyProtection& protection) {
    if (algorithm != with_rsa && algorithm != with_eddsa) {
        return fail(Errc::invalid_argument, "the algorithm " + drover::quoted(algorithm) +
                                                " is not known; write aes256-gcm or "
                                                "aes256-gcm-eddsa");
    }
    const auto both = fresh_keys(algorithm);
    if (!both) return tl::unexpected{both.error()};
    schema::RootKey key;
    key.set_id(random_id().raw());
    key.set_algorithm(std::string{algorithm});
    return wrap_root_key(*both, protection, key).map([&] { return key; });
}

Result<UsableKeyPtr> unwrap_root_key(const schema::RootKey& stored,
                                     const KeyProtection& protection) {
    const Uuid id = Uuid::from_raw(stored.id()).value_or(Uuid{});
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::internal, "this server cannot use root key " + id.text() + ": " + why);
    };
    const auto both = unwrap_material(stored, protection);
    if (!both) return refuse(both.error().message);
    const std::string_view bytes = both->reveal();
    if (bytes.size() <= cipher_key_size) return refuse("it has no signing key");
    const bool is_eddsa = stored.algorithm() == with_eddsa;
    const auto* der = reinterpret_cast<const unsigned char*>(bytes.data()) + cipher_key_size;
    jwt::Key signing{d2i_PrivateKey(is_eddsa ? EVP_PKEY_ED25519 : EVP_PKEY_RSA, nullptr, &der,
                                    static_cast<long>(bytes.size() - cipher_key_size)),
                     EVP_PKEY_free};
    if (!signing) return refuse("its signing key cannot be read");
    return std::make_shared<const UsableKey>(
        UsableKey{id, SecretBytes::copy_of(bytes.substr(0, cipher_key_size)), std::move(signing),
                  is_eddsa ? "EdDSA" : "RS256"});
}

bool is_unprotected(const schema::RootKey& stored) {
    const auto material = schema::parse_json(stored.material());
    return material && !text_member(*material, "Key").empty();
}

Result<schema::RootKey> rewrap_root_key(const schema::RootKey& stored,
                                        const KeyProtection& protection) {
    const auto both = unwrap_material(stored, protection);
    if (!both) return tl::unexpected{both.error()};
    schema::RootKey key;
    key.set_id(stored.id());
    return wrap_root_key(*both, protection, key).map([&] { return key; });
}

Result<std::string> key_file_fingerprint(const KeyProtection& protection) {
    std::string names;
    for (const KeyService& one : protection.services) {
        if (one.is_active)
            names += one.provider + " " +
                     one.settings.at(one.provider == "transit" ? "key_name" : "kms_key_id") + "\n";
    }
    if (!names.empty()) return login::sha256_of(names);
    const auto key = read_key_file(protection.key_file);
    if (!key) return tl::unexpected{key.error()};
    std::string marked = "Drover key file fingerprint\n";
    marked += key->reveal();
    return login::sha256_of(SecretBytes::take(marked).reveal());
}

}  // namespace drover::agent::secrets
