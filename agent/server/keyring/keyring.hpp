// The cluster's root keys as this server knows them, unwrapped.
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

// The keys at one index. It never changes.
struct KeySet {
    std::uint64_t index{};
    std::vector<schema::RootKey> listed;  // without material
    // By raw id. An error says why a key cannot be unwrapped.
    std::map<std::string, Result<UsableKeyPtr>> unwrapped;
    std::string active_id, active_algorithm;  // empty before the first key
    // Raw ids of the keys that this server's key file should wrap and does not. Empty without one.
    std::set<std::string> unprotected;

    [[nodiscard]] Result<UsableKeyPtr> find(const std::string& raw_id) const;
    [[nodiscard]] Result<UsableKeyPtr> active() const { return find(active_id); }
    // False where with_sealing_key() has work to do first.
    [[nodiscard]] bool is_ready_to_seal() const {
        return active().has_value() && !unprotected.contains(active_id);
    }
};
using KeySetPtr = std::shared_ptr<const KeySet>;

// Any thread may use it. All but known() wait for the engine.
class Keyring {
public:
    Keyring(Inquiries& inquiries, std::string key_file)
        : inquiries_{inquiries}, key_file_{std::move(key_file)} {}

    // It may lag behind the cluster by a moment.
    [[nodiscard]] KeySetPtr known() const;
    [[nodiscard]] Result<KeySetPtr> refresh(schema::Consistency consistency = schema::DEFAULT);
    // Returns when the keys on this server have changed, or after `patience`.
    [[nodiscard]] Result<KeySetPtr> follow(Duration patience);
    // Makes the cluster's first key where there is none. The caller has checked the asker's right.
    [[nodiscard]] Result<KeySetPtr> with_active_key();
    // The same, for sealing a secret: it first calls protect(), and goes on where that must wait
    // for other servers.
    [[nodiscard]] Result<KeySetPtr> with_sealing_key();
    // Replaces an unprotected active key by a full rotation, once every server has the key file.
    // Logs a warning until then.
    [[nodiscard]] Result<KeySetPtr> protect();
    // The change that wraps an inactive key with the key file. Empty, after a warning, while some
    // server lacks the file.
    [[nodiscard]] Result<std::optional<schema::RootKey>> rewrapped(const std::string& raw_id);
    // Asks every server, and logs a warning where the answer is no.
    [[nodiscard]] Result<bool> all_have_key_file();
    // Says once that the key file does not protect the keys yet, and why.
    void warn_of_unprotected_keys(const std::string& why);
    // For a rotation. An empty algorithm stands for that of the active key. Unless `is_forced`, the
    // key file must unwrap the active key: with another, the other servers could not use the new
    // one.
    [[nodiscard]] Result<schema::RootKey> generate(const std::string& algorithm,
                                                   bool is_forced = false);

private:
    [[nodiscard]] Result<KeySetPtr> load(schema::Request question);
    [[nodiscard]] Result<void> check_feature_level();
    [[nodiscard]] Result<void> check_key_file();

    Inquiries& inquiries_;
    const std::string key_file_;
    KeyFileSurvey survey_{inquiries_, key_file_};
    mutable std::mutex mutex_;  // guards the next two
    KeySetPtr known_ = std::make_shared<const KeySet>();
    std::string last_warning_;
    std::mutex protect_mutex_;  // one replacement at a time
    std::mutex first_mutex_;    // guards the next one
    // It is kept until it is stored, so that failed attempts cost no further keys.
    std::optional<schema::RootKey> first_;
};

}  // namespace drover::agent::secrets
