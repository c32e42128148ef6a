#include "agent/server/membership/gossip_keyring.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <utility>

#include "agent/config/security.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/ensure.hpp"
#include "engine/jobspec/hcl/encoding.hpp"
#include "engine/schema/json_text.hpp"
#include "engine/schema/json_value.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent {
namespace gossip {
namespace {

// An encrypted message consists of the format version, the nonce, the ciphertext and the tag.
constexpr char format = 1;
constexpr std::size_t nonce_size = 12, tag_size = 16, head_size = 1 + nonce_size;
constexpr std::size_t keys_max = 16;
constexpr std::size_t keyring_bytes_max = std::size_t{64} << 10;

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&::EVP_CIPHER_CTX_free)>;
enum class Way : std::uint8_t { decrypt = 0, encrypt = 1 };  // OpenSSL's values

const unsigned char* bytes_of(std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* writable_data(std::string& text) {
    return reinterpret_cast<unsigned char*>(text.data());
}

std::string random_bytes(std::size_t size) {
    std::string bytes(size, '\0');
    ENSURE(::RAND_bytes(writable_data(bytes), static_cast<int>(size)) == 1);
    return bytes;
}

// Encryption writes `tag`, and decryption verifies it.
std::optional<std::string> run_gcm(Way way, const std::string& key, std::string_view nonce,
                                   std::string_view purpose, std::string_view input,
                                   std::string& tag) {
    const Cipher cipher{::EVP_CIPHER_CTX_new(), ::EVP_CIPHER_CTX_free};
    EVP_CIPHER_CTX* const raw = cipher.get();
    const EVP_CIPHER* const aes = key.size() == 16   ? ::EVP_aes_128_gcm()
                                  : key.size() == 24 ? ::EVP_aes_192_gcm()
                                                     : ::EVP_aes_256_gcm();
    const auto pass_tag = [&](int how) {
        return ::EVP_CIPHER_CTX_ctrl(raw, how, static_cast<int>(tag_size), tag.data()) == 1;
    };
    std::string output(input.size(), '\0');
    int size = 0;
    const bool done =
        raw != nullptr &&
        ::EVP_CipherInit_ex(raw, aes, nullptr, bytes_of(key), bytes_of(nonce),
                            static_cast<int>(way)) == 1 &&
        ::EVP_CipherUpdate(raw, nullptr, &size, bytes_of(purpose),
                           static_cast<int>(purpose.size())) == 1 &&
        (input.empty() || ::EVP_CipherUpdate(raw, writable_data(output), &size, bytes_of(input),
                                             static_cast<int>(input.size())) == 1) &&
        (way == Way::encrypt || pass_tag(EVP_CTRL_GCM_SET_TAG)) &&
        ::EVP_CipherFinal_ex(raw, writable_data(output) + output.size(), &size) == 1 &&
        (way == Way::decrypt || pass_tag(EVP_CTRL_GCM_GET_TAG));
    if (!done) return std::nullopt;
    return output;
}

Result<void> save(const std::filesystem::path& file, const std::vector<std::string>& keys) {
    schema::JsonValue::Array texts;
    for (const auto& key : keys) texts.emplace_back(base64_encoded(key));
    if (auto created = io::make_directories(file.parent_path()); !created) return created;
    return io::write_file_durably(file, schema::print_json(std::move(texts), true));
}

// Returns no keys if the text is not a keyring. The parser's error is dropped because it could
// quote a key.
std::vector<std::string> keys_in(const std::string& bytes) {
    const auto json = schema::parse_json(hcl::utf8_text(bytes).value_or(""));
    if (!json || json->array() == nullptr || json->array()->size() > keys_max) return {};
    std::vector<std::string> keys;
    for (const auto& one : *json->array()) {
        auto key = parse_gossip_key(one.text() == nullptr ? "" : *one.text());
        if (!key) return {};
        keys.push_back(std::move(*key));
    }
    return keys;
}

Result<void> apply(GossipKeyRequest::Verb verb, const std::string& key,
                   std::vector<std::string>& keys) {
    const auto found = std::ranges::find(keys, key);
    if (verb == GossipKeyRequest::Verb::install && found == keys.end()) {
        if (keys.size() >= keys_max) {
            return fail(Errc::conflict, "the keyring is full with " + std::to_string(keys_max) +
                                            " keys; remove one");
        }
        keys.push_back(key);
    } else if (verb == GossipKeyRequest::Verb::use) {
        if (found == keys.end()) return fail(Errc::conflict, "the key is not installed");
        std::rotate(keys.begin(), found, found + 1);
    } else if (verb == GossipKeyRequest::Verb::remove) {
        if (found == keys.begin()) return fail(Errc::conflict, "the key is the primary key");
        std::erase(keys, key);
    }
    return {};
}

}  // namespace
}  // namespace gossip

std::string generate_gossip_key() { return base64_encoded(gossip::random_bytes(32)); }

GossipKeyring::GossipKeyring(std::filesystem::path file, std::vector<std::string> keys)
    : file_{std::move(file)}, keys_{std::move(keys)}, challenge_{generate_gossip_key()} {}

Result<std::shared_ptr<GossipKeyring>> GossipKeyring::open(std::filesystem::path file,
                                                           const std::string& first_key) {
    std::vector<std::string> keys;
    if (const auto bytes = io::read_whole_file(file, gossip::keyring_bytes_max)) {
        keys = gossip::keys_in(*bytes);
        if (keys.empty()) {
            return fail(Errc::corrupt,
                        file.string() +
                            ": is not a JSON list of gossip keys; copy the file from "
                            "another server, or delete it and set server.encrypt");
        }
    } else if (bytes.error().code != Errc::not_found) {
        return tl::unexpected{bytes.error()};
    } else if (first_key.empty()) {
        return std::shared_ptr<GossipKeyring>{};
    } else {
        auto key = parse_gossip_key(first_key);
        if (!key) return tl::unexpected{key.error()};
        keys.push_back(std::move(*key));
        if (auto saved = gossip::save(file, keys); !saved) return tl::unexpected{saved.error()};
    }
    return std::shared_ptr<GossipKeyring>{new GossipKeyring{std::move(file), std::move(keys)}};
}

std::string GossipKeyring::seal(std::string_view plain, std::string_view purpose) const {
    const std::string nonce = gossip::random_bytes(gossip::nonce_size);
    std::string tag(gossip::tag_size, '\0');
    const std::lock_guard lock{mutex_};
    const auto encrypted =
        gossip::run_gcm(gossip::Way::encrypt, keys_.front(), nonce, purpose, plain, tag);
    ENSURE(encrypted.has_value());
    return gossip::format + nonce + *encrypted + tag;
}

std::optional<std::string> GossipKeyring::unseal(std::string_view sealed,
                                                 std::string_view purpose) const {
    constexpr std::size_t overhead = gossip::head_size + gossip::tag_size;
    if (sealed.size() < overhead || sealed.front() != gossip::format) return std::nullopt;
    const std::string_view nonce = sealed.substr(1, gossip::nonce_size);
    const std::string_view encrypted = sealed.substr(gossip::head_size, sealed.size() - overhead);
    std::string tag{sealed.substr(sealed.size() - gossip::tag_size)};
    const std::lock_guard lock{mutex_};
    for (const auto& key : keys_) {
        if (auto plain = gossip::run_gcm(gossip::Way::decrypt, key, nonce, purpose, encrypted, tag))
            return plain;
    }
    return std::nullopt;
}

GossipKeyring::Contents GossipKeyring::contents() const {
    const std::lock_guard lock{mutex_};
    Contents result{{}, challenge_};
    for (const auto& key : keys_) result.keys.push_back(base64_encoded(key));
    return result;
}

Result<void> GossipKeyring::change(const GossipKeyRequest& key_request,
                                   const std::string& challenge) {
    const auto key = parse_gossip_key(key_request.key);
    if (!key) return tl::unexpected{key.error()};
    const std::lock_guard lock{mutex_};
    if (challenge != challenge_)
        return fail(Errc::conflict, "its keyring was changed concurrently");
    challenge_ = generate_gossip_key();
    std::vector<std::string> keys = keys_;
    if (auto applied = gossip::apply(key_request.verb, *key, keys); !applied) return applied;
    if (auto saved = gossip::save(file_, keys); !saved) return saved;
    keys_ = std::move(keys);
    return {};
}

}  // namespace drover::agent
