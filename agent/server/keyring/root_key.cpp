// Generates, wraps and unwraps root keys. See root_key.hpp. The key material is a JSON object that
// every later release must be able to read:
//   Wrapped   the encryption key and the DER signing key, encrypted with the id as context
//   Key       the wrapping key itself, or
//   KeyFile   the path of the wrapping key's file on the server that generated the root key
#include "agent/server/keyring/root_key.hpp"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <algorithm>
#include <utility>

#include "agent/crypto/digests.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/quoted.hpp"
#include "engine/jobspec/hcl/encoding.hpp"
#include "engine/jobspec/hcl/functions/text.hpp"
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

Result<SecretBytes> unwrap_material(const schema::RootKey& stored, const std::string& key_file) {
    const auto material = schema::parse_json(stored.material());
    if (!material) return fail(Errc::corrupt, "its stored form is damaged");
    const std::string original_key_file = text_member(*material, "KeyFile");
    if (!original_key_file.empty() && key_file.empty()) {
        return fail(Errc::internal, "it is wrapped by the key file " + original_key_file +
                                        "; copy that file to this server and name it as key_file "
                                        "in a block keyring \"aead\"");
    }
    const auto wrapping = original_key_file.empty() ? cipher_key_from(text_member(*material, "Key"))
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

// If `key_file` is empty, the wrapping key is stored next to the keys that it wraps.
std::string wrapped_material(const SecretBytes& both, const SecretBytes& wrapping,
                             const std::string& id, const std::string& key_file) {
    schema::JsonValue material{schema::JsonValue::Object{}};
    material.set("Wrapped", base64_encoded(encrypt_bytes(wrapping, both.reveal(), id)));
    if (key_file.empty()) {
        material.set("Key", base64_encoded(wrapping.reveal()));
    } else {
        material.set("KeyFile", key_file);
    }
    return schema::print_json(material);
}

}  // namespace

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

Result<schema::RootKey> generate_root_key(std::string_view algorithm, const std::string& key_file) {
    if (algorithm != with_rsa && algorithm != with_eddsa) {
        return fail(Errc::invalid_argument, "the algorithm " + drover::quoted(algorithm) +
                                                " is not known; write aes256-gcm or "
                                                "aes256-gcm-eddsa");
    }
    const auto wrapping = key_file.empty()
                              ? Result<SecretBytes>{SecretBytes::random(cipher_key_size)}
                              : read_key_file(key_file);
    if (!wrapping) return tl::unexpected{wrapping.error()};
    const auto both = fresh_keys(algorithm);
    if (!both) return tl::unexpected{both.error()};
    schema::RootKey key;
    key.set_id(random_id().raw());
    key.set_algorithm(std::string{algorithm});
    key.set_material(wrapped_material(*both, *wrapping, key.id(), key_file));
    return key;
}

Result<UsableKeyPtr> unwrap_root_key(const schema::RootKey& stored, const std::string& key_file) {
    const Uuid id = Uuid::from_raw(stored.id()).value_or(Uuid{});
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::internal, "this server cannot use root key " + id.text() + ": " + why);
    };
    const auto both = unwrap_material(stored, key_file);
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
                                        const std::string& key_file) {
    const auto wrapping = read_key_file(key_file);
    if (!wrapping) return tl::unexpected{wrapping.error()};
    const auto both = unwrap_material(stored, key_file);
    if (!both) return tl::unexpected{both.error()};
    schema::RootKey key;
    key.set_id(stored.id());
    key.set_material(wrapped_material(*both, *wrapping, key.id(), key_file));
    return key;
}

Result<std::string> key_file_fingerprint(const std::string& key_file) {
    const auto key = read_key_file(key_file);
    if (!key) return tl::unexpected{key.error()};
    std::string marked = "Drover key file fingerprint\n";
    marked += key->reveal();
    return login::sha256_of(SecretBytes::take(marked).reveal());
}

}  // namespace drover::agent::secrets
