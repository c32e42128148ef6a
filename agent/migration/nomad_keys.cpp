#include "agent/migration/nomad_keys.hpp"

#include "agent/cloud/key_services.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "io/disk/whole_file.hpp"
#include "io/os/directory.hpp"

namespace drover::agent {
namespace {

using migration::Json;
using migration::member;
using migration::text_in;
using secrets::SecretBytes;

Result<std::string> decrypt_with_key(const std::string& key, const std::string& encrypted) {
    if (key.size() != secrets::cipher_key_size)
        return fail(Errc::corrupt, "its wrapping key is damaged");
    return secrets::decrypt_bytes(SecretBytes::copy_of(key), encrypted, "")
        .map([](const SecretBytes& plain) { return std::string{plain.reveal()}; });
}

class NomadKeys {
public:
    explicit NomadKeys(const Config& config)
        : protection_{config.security.keyring.protection},
          keystore_{config.data_dir.empty()
                        ? ""
                        : (config.server.data_dir.empty() ? config.server_dir()
                                                          : config.server.data_dir) +
                              "/keystore/"} {}

    Result<void> convert(const Json& record, schema::RootKey& key) {
        const std::string id = state::to_uuid(key.id()).text();
        Result<void> done = fail(Errc::invalid_argument,
                                 "the snapshot lacks it. Save one without -redact; before Nomad "
                                 "1.9, run this on a server, with -config");
        Json::Array copies = migration::items_of(member(record, "WrappedKeys"));
        if (copies.empty() && !keystore_.empty()) copies = copies_in_keystore(id);
        for (const Json& copy : copies) {
            if (!done) done = convert_copy(copy, key);
        }
        return done ? done
                    : fail(done.error().code, "root key " + id + ": " + done.error().message);
    }

    Result<void> convert(schema::Variable& variable) {
        keys_.active_id = variable.key_id();
        const auto done =
            keys_.active()
                .and_then([&](const secrets::UsableKeyPtr& key) {
                    return secrets::decrypt_bytes(key->encryption, variable.sealed(),
                                                  key->id.text());
                })
                .and_then(
                    [](const SecretBytes& plain) { return schema::parse_json(plain.reveal()); })
                .and_then([&](const Json& items) {
                    return schema::from_json_value(Json::Object{{"Items", items}}, variable);
                })
                .and_then([&] { return secrets::seal_items(keys_, variable); });
        return done ? done
                    : fail(Errc::corrupt, "variable " + drover::quoted(variable.path()) +
                                              " cannot be decrypted: " + done.error().message +
                                              "; purge it in Nomad");
    }

private:
    // Returns the key's files in the form that later versions have in their snapshots. From Nomad
    // 1.8.3 on, there is one for each provider, and its parts are objects.
    [[nodiscard]] Json::Array copies_in_keystore(const std::string& id) const {
        const auto bytes = [](const Json& object, const char* name) {
            return base64_decoded(text_in(object, name)).value_or("");
        };
        Json::Array copies;
        for (const std::string& name :
             os::names_in(keystore_).value_or(std::vector<std::string>{})) {
            if (!name.starts_with(id + ".") || !name.ends_with(".nks.json")) continue;
            const auto file = schema::parse_json(
                io::read_whole_file(keystore_ + name, std::size_t{1} << 20).value_or(""));
            if (!file) continue;
            const auto part = [&](const char* wrapped, const char* older) {
                const Json& blob = member(*file, wrapped);
                return Json::Object{
                    {"Ciphertext",
                     blob.is_null() ? bytes(*file, older) : bytes(blob, "ciphertext")},
                    {"Iv", bytes(blob, "iv")},
                    {"KeyInfo",
                     Json::Object{{"WrappedKey", bytes(member(blob, "key_info"), "wrapped_key")}}}};
            };
            copies.emplace_back(
                Json::Object{{"Provider", text_in(*file, "Provider")},
                             {"KeyEncryptionKey", bytes(*file, "KEK")},
                             {"WrappedDataEncryptionKey", part("WrappedDEK", "DEK")},
                             {"WrappedRSAKey", part("WrappedRSAKey", "RSAKey")}});
        }
        return copies;
    }

    [[nodiscard]] Result<std::string> unwrap(const Json& copy, const Json& part) const {
        const std::string provider = text_in(copy, "Provider"),
                          encrypted = text_in(part, "Ciphertext");
        if (encrypted.empty()) return "";
        if (provider == "aead" || provider.empty())
            return decrypt_with_key(text_in(copy, "KeyEncryptionKey"), encrypted);
        Result<std::string> plain = fail(
            Errc::invalid_argument,
            "it is wrapped by " + drover::quoted(provider) +
                "; give -config with that keyring block, or rotate it to aead, transit or awskms");
        for (const KeyService& service : protection_.services) {
            if (plain || service.provider != provider) continue;
            plain =
                provider == "transit"
                    ? cloud::decrypt_with(service, encrypted)
                    : cloud::decrypt_with(service, text_in(member(part, "KeyInfo"), "WrappedKey"))
                          .and_then([&](const std::string& key) {
                              return decrypt_with_key(key, text_in(part, "Iv") + encrypted);
                          });
        }
        return plain;
    }

    // A key without an RSA half signs with Ed25519, and is its own seed.
    Result<void> convert_copy(const Json& copy, schema::RootKey& key) {
        using namespace std::string_literals;
        const auto encryption = unwrap(copy, member(copy, "WrappedDataEncryptionKey")),
                   rsa = unwrap(copy, member(copy, "WrappedRSAKey"));
        if (!encryption || !rsa) return tl::unexpected{(rsa ? encryption : rsa).error()};
        if (encryption->size() != secrets::cipher_key_size)
            return fail(Errc::corrupt, "it is damaged");
        const std::string ed25519_der =
            "\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20"s;
        std::string both = *encryption + (rsa->empty() ? ed25519_der + *encryption : *rsa);
        key.set_algorithm(std::string{rsa->empty() ? secrets::with_eddsa : secrets::with_rsa});
        return secrets::wrap_root_key(SecretBytes::take(both), protection_, key)
            .and_then([&] { return secrets::unwrap_root_key(key, protection_); })
            .map([&](const secrets::UsableKeyPtr& usable) {
                keys_.unwrapped.emplace(key.id(), usable);
            });
    }

    KeyProtection protection_;
    std::string keystore_;
    secrets::KeySet keys_;
};

}  // namespace

migration::KeyConversion key_conversion(const Config& config) {
    const auto keys = std::make_shared<NomadKeys>(config);
    return {[keys](const Json& record, schema::RootKey& key) { return keys->convert(record, key); },
            [keys](schema::Variable& variable) { return keys->convert(variable); }};
}

}  // namespace drover::agent
