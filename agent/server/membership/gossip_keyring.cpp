#include "agent/server/membership/gossip_keyring.hpp"

#include <algorithm>
#include <utility>

#include "agent/config/security.hpp"
#include "agent/crypto/cipher.hpp"
#include "engine/base/base64.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent {
namespace gossip {
namespace {

// An encrypted message consists of the format version, the nonce, the ciphertext and the tag.
constexpr char format = 1;
constexpr std::size_t keys_max = 16;
constexpr std::size_t keyring_bytes_max = std::size_t{64} << 10;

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

std::string generate_gossip_key() {
    return base64_encoded(secrets::SecretBytes::random(secrets::cipher_key_size).reveal());
}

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
    const std::lock_guard lock{mutex_};
    return gossip::format +
           secrets::encrypt_bytes(secrets::SecretBytes::copy_of(keys_.front()), plain, purpose);
}

std::optional<std::string> GossipKeyring::unseal(std::string_view sealed,
                                                 std::string_view purpose) const {
    if (!sealed.starts_with(gossip::format)) return std::nullopt;
    const std::lock_guard lock{mutex_};
    for (const auto& key : keys_) {
        const auto plain =
            secrets::decrypt_bytes(secrets::SecretBytes::copy_of(key), sealed.substr(1), purpose);
        if (plain) return std::string{plain->reveal()};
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
