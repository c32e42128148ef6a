// A thread that keeps this server's keyring up to date. On the leader it also rotates, re-keys and
// collects root keys, as key_chores.hpp decides, and seals the plain secrets of auth methods.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "agent/server/keyring/keyring.hpp"
#include "agent/server/keyring/rotation_policy.hpp"

namespace drover::agent::secrets {

class KeyKeeper {
public:
    // It ends once `inquiries` is stopped, and its destructor waits for that.
    KeyKeeper(Inquiries& inquiries, Keyring& keyring, KeyringBlock rules,
              std::function<bool()> leads);

private:
    void run();
    // Each returns whether work remains that no change of the keys announces.
    [[nodiscard]] bool protect_keys(const KeySet& keys);
    [[nodiscard]] bool seal_plain_secrets();
    void carry_out_all(const std::vector<KeyChore>& chores, const KeySet& keys);
    void note_trouble(const Result<void>& done);
    [[nodiscard]] Result<void> carry_out(const KeyChore& chore, const KeySet& keys);
    [[nodiscard]] Result<void> change(schema::RootKeyChange wanted, const std::string& news);
    [[nodiscard]] Result<void> rekey(const std::string& key_id);
    // True once the key seals nothing; false where this server no longer leads.
    [[nodiscard]] Result<bool> rekey_all(const std::string& key_id);
    [[nodiscard]] Result<void> wrap(const std::string& key_id);
    [[nodiscard]] Result<std::vector<schema::AclAuthMethod>> auth_methods(
        schema::Consistency consistency);
    [[nodiscard]] Result<void> reseal(schema::AclAuthMethod method);
    [[nodiscard]] Result<void> rekey_one(const schema::Variable& listed);
    [[nodiscard]] Result<void> collect(const schema::RootKey& key, WallTime retired);
    [[nodiscard]] Result<std::vector<schema::Variable>> sealed_by(const std::string& key_id);
    [[nodiscard]] Result<bool> has_live_allocation_from(std::uint64_t index);
    // Zero without nodes.
    [[nodiscard]] Result<Duration> longest_node_identity();

    Inquiries& inquiries_;
    Keyring& keyring_;
    const KeyringBlock rules_;
    const std::function<bool()> leads_;
    std::string last_trouble_;
    std::set<std::string> emptied_;  // unprotected inactive keys that seal nothing any more
    std::uint64_t emptied_index_{};  // of the keys, when that was found
    // The chores of due_key_chores() were done at this index of the keys, and are next due then.
    std::uint64_t chores_index_{};
    Instant next_chores_{};
    std::jthread thread_;
};

}  // namespace drover::agent::secrets
