// A thread that keeps this server's keyring up to date. On the leader it also rotates, re-keys and
// garbage-collects root keys as rotation_policy.hpp decides, and encrypts the plain-text secrets of
// auth methods.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "agent/server/keyring/keyring.hpp"
#include "agent/server/keyring/rotation_policy.hpp"

namespace drover::agent::secrets {

class KeyRotator {
public:
    // The thread ends once `requests` is stopped. The destructor joins the thread.
    KeyRotator(BlockingRequests& requests, Keyring& keyring, KeyringBlock rules,
               std::function<bool()> leads);

private:
    void run();
    // These two functions return true if work remains that must be polled for, because no key
    // change will signal it.
    [[nodiscard]] bool protect_keys(const KeySet& keys);
    [[nodiscard]] bool seal_plain_secrets();
    void execute_all(const std::vector<KeyAction>& actions, const KeySet& keys);
    void log_failure(const Result<void>& done);
    [[nodiscard]] Result<void> execute_action(const KeyAction& action, const KeySet& keys);
    [[nodiscard]] Result<void> change(schema::RootKeyChange update, const std::string& log_text);
    [[nodiscard]] Result<void> rekey(const std::string& key_id);
    // Returns true once the key encrypts no secret, and false if this server lost leadership.
    [[nodiscard]] Result<bool> rekey_all(const std::string& key_id);
    [[nodiscard]] Result<void> wrap(const std::string& key_id);
    [[nodiscard]] Result<std::vector<schema::AclAuthMethod>> auth_methods(
        schema::Consistency consistency);
    [[nodiscard]] Result<void> reseal(schema::AclAuthMethod method);
    [[nodiscard]] Result<void> rekey_one(const schema::Variable& listed);
    [[nodiscard]] Result<void> collect(const schema::RootKey& key, WallTime retired);
    [[nodiscard]] Result<std::vector<schema::Variable>> sealed_by(const std::string& key_id);
    [[nodiscard]] Result<bool> has_live_allocation_from(std::uint64_t index);
    // Returns the longest node identity TTL of any node pool, or zero if there are no nodes.
    [[nodiscard]] Result<Duration> longest_node_identity();

    BlockingRequests& requests_;
    Keyring& keyring_;
    const KeyringBlock rules_;
    const std::function<bool()> leads_;
    std::string last_error_;
    std::set<std::string> emptied_;  // unprotected inactive keys that no longer encrypt any secret
    std::uint64_t emptied_index_{};  // the keyring index for which emptied_ is valid
    // The keyring index at which the actions of due_key_actions() last ran, and when they are next
    // due.
    std::uint64_t actions_index_{};
    Instant next_actions_{};
    std::jthread thread_;
};

}  // namespace drover::agent::secrets
