// This server's cache of the cluster's root keys, in unwrapped form.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/server/keyring/blocking_requests.hpp"
#include "agent/server/keyring/key_file_survey.hpp"
#include "agent/server/keyring/root_key.hpp"

namespace drover::agent::secrets {

// An immutable snapshot of the root keys at one Raft index.
struct KeySet {
    std::uint64_t index{};
    std::vector<schema::RootKey> listed;  // without key material
    // The usable keys by raw id. An error says why a key cannot be unwrapped.
    std::map<std::string, Result<UsableKeyPtr>> unwrapped;
    std::string active_id, active_algorithm;  // empty until the first key exists
    // The raw ids of the keys that this server's key file should wrap but does not. Empty if no key
    // file is configured.
    std::set<std::string> unprotected;

    [[nodiscard]] Result<UsableKeyPtr> find(const std::string& raw_id) const;
    [[nodiscard]] Result<UsableKeyPtr> active() const { return find(active_id); }
    // Returns false if with_sealing_key() must first create or replace the active key.
    [[nodiscard]] bool is_ready_to_seal() const {
        return active().has_value() && !unprotected.contains(active_id);
    }
};
using KeySetPtr = std::shared_ptr<const KeySet>;

// Thread-safe. All functions except cached() block on the engine.
class Keyring {
public:
    Keyring(BlockingRequests& requests, KeyProtection protection)
        : requests_{requests}, protection_{std::move(protection)} {}

    // Returns the cached keys, which may briefly lag behind the cluster.
    [[nodiscard]] KeySetPtr cached() const;
    [[nodiscard]] Result<KeySetPtr> refresh(schema::Consistency consistency = schema::DEFAULT);
    // Returns the keys, and first creates the cluster's first key if there is none. The caller must
    // have checked the request's permission.
    [[nodiscard]] Result<KeySetPtr> with_active_key();
    // Like with_active_key(), for encrypting a secret. It calls protect() first, and still succeeds
    // if some servers do not have the key file yet.
    [[nodiscard]] Result<KeySetPtr> with_sealing_key();
    // Replaces an unprotected active key by a full rotation, once every server has the key file.
    // Logs a warning until then.
    [[nodiscard]] Result<KeySetPtr> protect();
    // Returns an inactive key, wrapped with the key file. Logs a warning and returns nullopt while
    // some server lacks the file.
    [[nodiscard]] Result<std::optional<schema::RootKey>> rewrapped(const std::string& raw_id);
    // Asks every server whether it has the key file, and logs a warning if one does not.
    [[nodiscard]] Result<bool> all_have_key_file();
    // Logs that the key file does not protect the keys yet. The same reason is not logged twice in
    // a row.
    void warn_of_unprotected_keys(const std::string& why);
    // Generates a key for a rotation. An empty `algorithm` means that of the active key. Unless
    // `is_forced` is set, the key file must be able to unwrap the active key; otherwise the other
    // servers could not use the new key.
    [[nodiscard]] Result<schema::RootKey> generate(const std::string& algorithm,
                                                   bool is_forced = false);

private:
    [[nodiscard]] BlockingRequests::Answer list_stored(schema::Consistency consistency);
    [[nodiscard]] Result<void> check_feature_level();
    [[nodiscard]] Result<void> check_key_file();

    BlockingRequests& requests_;
    const KeyProtection protection_;
    KeyFileSurvey survey_{requests_, protection_};
    mutable std::mutex mutex_;  // guards the next two members
    KeySetPtr cached_ = std::make_shared<const KeySet>();
    std::string last_warning_;
    std::mutex add_mutex_;  // held while this class adds a key; guards first_
    // The cluster's first key. It is kept until it is stored, so that a retry need not generate
    // another.
    std::optional<schema::RootKey> first_;
};

}  // namespace drover::agent::secrets
